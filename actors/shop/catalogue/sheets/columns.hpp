#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shop/catalogue/sheets/cells.hpp"
#include "actors/shop/commerce/contracts/product.hpp"

/// Products as rows of a table, both ways.
namespace bv::catalogue::sheets {

using commerce::product::entry;

/// Of a file that can be imported.
inline constexpr std::size_t columns_max = 1'000;

/// In the order in which they are exported. Those from `price_in` on have a name behind a colon: option:size.
enum class field {
  sku,
  name,
  description,
  category,
  price,
  currency,
  initial_stock,
  family,
  tax_class,
  weight_grams,
  draft,
  published_from,
  pictures,
  compare_at_price,  ///< this one and the next two are exported only if a product has them
  tracking,
  requires_shipping,
  price_in,
  name_in,
  description_in,
  option,
  text,
  number,
  yes_no,
};

struct column {
  sheets::field field;
  std::string of = {};  ///< the currency, language, option or attribute
  friend auto operator<=>(const column&, const column&) = default;
};

/// Case, spaces and underscores before the colon do not matter. Nothing if there is no such column.
std::optional<column> column_named(std::string_view heading);
std::string heading_of(const column& one);
/// All of them, for a message.
std::string known_columns();

/// What a row says. Whether a product is a draft and from when it is published are two columns, of which a table may
/// have one: so they are kept apart until the product is known.
struct row_read {
  sheets::entry entry;
  std::optional<bool> draft;
  std::optional<timestamp> published_from;
  bool has_count = false;  ///< the file states its stock
};

/// Takes one cell in. An empty one leaves name, category and price as they are, and takes all else away.
/// `currency` is that of the row's price.
result<void> read_cell(row_read& into, const column& under, std::string_view cell, std::string_view currency,
                       const habits& with);

/// CSV in UTF-8 with a byte-order mark, by which spreadsheets know it. Semicolons if the decimal sign is the comma.
std::string to_csv(const std::vector<entry>& entries, char decimal);
/// Error `export_too_wide` if the CSV would have more columns than an import accepts.
result<void> check_csv_width(const std::vector<entry>& entries);

}  // namespace bv::catalogue::sheets
