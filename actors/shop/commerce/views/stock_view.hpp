#pragma once

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/contracts/stock_view.hpp"

namespace bv::commerce {

inline constexpr std::string_view stock_view_name = "stock_view";

/// Key of a SKU's row in the stock view.
bytes stock_key(std::string_view tenant, std::string_view sku);

/// What the stock view tells a decision about a SKU; nothing if no event of it has been seen.
std::optional<stock_view::stock_row> find_stock(const runtime::context& about, std::string_view sku);
/// The same for a query.
std::optional<stock_view::stock_row> find_stock(const runtime::asking& from, std::string_view tenant,
                                                std::string_view sku);

/// It is no draft, and its date has come.
bool is_published(const stock_view::stock_row& row, timestamp now);
bool is_published(const std::optional<product::details>& details, timestamp now);

/// The units that can be ordered: unlimited if the stock is untracked.
std::int64_t units_for_sale(const stock_view::stock_row& row);

/// Nothing if it has no price in that currency. An empty currency stands for that of its main price.
std::optional<common::money> price_in(const stock_view::stock_row& row, std::string_view currency);

/// With its options, "Shirt (M, blue)". Untranslated if it has no name in that language.
std::string name_in(const stock_view::stock_row& row, std::string_view language);

/// What a list of a product's details has; nothing if it is absent.
template <class Element>
std::span<const Element> all_of(const std::optional<product::details>& details,
                                std::optional<std::vector<Element>> product::details::*list) {
  return details && (*details).*list ? std::span<const Element>(*((*details).*list)) : std::span<const Element>{};
}

}  // namespace bv::commerce
