#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/commerce/product.hpp"
#include "actors/commerce/stock_view.hpp"
#include "actors/runtime/entities/aggregate.hpp"

namespace bv::commerce {

inline constexpr std::string_view stock_view_name = "stock_view";

/// Key of a SKU's row in the stock view.
bytes stock_key(std::string_view tenant, std::string_view sku);

/// What the stock view tells a decision about a SKU; nothing if no event of it has been seen.
std::optional<stock_view::stock_row> find_stock(const runtime::context& about, std::string_view sku);

/// It is no draft, and its date has come.
bool is_published(const stock_view::stock_row& row, timestamp now);
bool is_published(const std::optional<product::details>& details, timestamp now);

/// Nothing if it has no price in that currency. An empty currency stands for that of its main price.
std::optional<common::money> price_in(const stock_view::stock_row& row, std::string_view currency);

/// With its options, "Shirt (M, blue)". Untranslated if it has no name in that language.
std::string name_in(const stock_view::stock_row& row, std::string_view language);

/// How well a text in the language `offered` serves who wants `wanted`: "de" serves "de-AT", and "de-AT" better. 0: not.
std::size_t language_fit(std::string_view offered, std::string_view wanted);

/// The steps of a category's path: of "Kitchen > Mugs", "Kitchen" and "Mugs".
std::vector<std::string> category_steps(std::string_view category);

/// The same for all ways to write one category: case, accents and the spaces around ">" do not matter.
std::string category_key(std::string_view category);

/// Whether it is `ancestor` or below it. All are below the empty one.
bool is_in_category(std::string_view category, std::string_view ancestor);

/// What a list of a product's details has; nothing if it is absent.
template <class Element>
std::span<const Element> all_of(const std::optional<product::details>& details,
                                std::optional<std::vector<Element>> product::details::*list) {
  return details && (*details).*list ? std::span<const Element>(*((*details).*list)) : std::span<const Element>{};
}

}  // namespace bv::commerce
