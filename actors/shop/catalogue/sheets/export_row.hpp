#pragma once

#include <bitvelocity/toolkit/csv.hpp>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shop/catalogue/sheets/reader.hpp"
#include "actors/shop/commerce/rules/pricing/taxes.hpp"

/// What the readers of Shopify and WooCommerce exports share: they find columns by name, fit values to the limits of a
/// product, and record each adjustment.
namespace bv::catalogue::sheets {

/// The position of a column; nothing if the file does not have it.
using column_index = std::optional<std::size_t>;

// Limits of the product contract, in characters.
inline constexpr std::size_t name_length_max = 200, option_name_length_max = 40;

using commerce::tax_free_class;

class export_header {
 public:
  /// `headings` must outlive it. Translated WooCommerce headings are found by their English names.
  explicit export_header(const std::vector<std::string>& headings);

  /// The column with the first of these names that the file has. Case, spaces, hyphens and underscores do not matter.
  [[nodiscard]] column_index find(std::initializer_list<std::string_view> names) const;
  /// As find(), and marks the column as one that is imported.
  column_index use(std::initializer_list<std::string_view> names);

  [[nodiscard]] const std::vector<std::string>& headings() const { return headings_; }
  [[nodiscard]] bool is_used(std::size_t column) const { return used_[column]; }
  /// Error `file_unreadable` if an imported column is there twice.
  [[nodiscard]] result<void> check_unique() const;

 private:
  const std::vector<std::string>& headings_;
  std::vector<std::string> keys_;
  std::vector<bool> used_;
};

/// What all rows of a chunk are read with.
struct export_settings {
  const export_header& header;
  habits formats;        ///< its currency is not empty
  bool comma_separated;  ///< as the shop systems write it; otherwise a spreadsheet has saved it again
  bool imports_pictures;
  bool omits_empty_cells = false;  ///< at the end of a row
};

/// Builds the result of one row. The first fault is kept, and later calls are harmless.
class export_row {
 public:
  /// Both must outlive it.
  export_row(const csv_row& row, const export_settings& settings);

  /// Trimmed, and without the apostrophe that guards a formula. Empty if there is no such column.
  [[nodiscard]] std::string_view cell(column_index column) const;
  [[nodiscard]] bool is_valid() const { return !line_.fault; }

  void adjust(column_index column, const char* code, std::string message);
  void reject(column_index column, error why);
  /// The value; nothing if it is an error, which becomes the row's fault.
  template <class Value>
  std::optional<Value> value_or_reject(column_index column, result<Value> value) {
    if (value) return *std::move(value);
    reject(column, std::move(value).error());
    return std::nullopt;
  }

  /// `text` on one line, of at most `length_max` characters.
  std::string single_line(column_index column, std::string_view text, std::size_t length_max);
  std::string option_name(column_index column);
  /// `html` as plain text within the limit of a description.
  std::string description(column_index column, std::string_view html, bool keeps_line_breaks);
  /// `text` in the characters of a SKU.
  std::string family(column_index column, std::string_view text);
  /// An empty cell is `if_empty`.
  bool flag(column_index column, bool if_empty);
  /// Nothing for an empty or invalid cell.
  std::optional<common::money> amount(column_index column);
  std::uint32_t grams(column_index column, double grams_per_unit);
  /// Adds a link to `links` unless it is there already.
  void add_picture(column_index column, std::string_view url, std::string_view text,
                   std::vector<product_import::picture_link>& links);

  /// Makes the row a product with the values of `parent`. Call it before the functions below.
  void inherit(const product_import::parent& parent);
  /// `identity` distinguishes the variant in every export of its shop. `generated` is the base of a missing SKU.
  void set_sku(column_index column, std::string_view identity, std::string_view generated);
  void add_option(column_index column, const std::string& name, std::string_view value);
  /// Without a `price` above 0 the product becomes a draft. `previous` is shown if it is higher.
  void set_price(column_index column, const std::optional<common::money>& price,
                 const std::optional<common::money>& previous);
  /// Nothing for an empty or invalid cell.
  std::optional<double> whole_number(column_index column);
  void set_count(column_index column);
  /// `units` is the sum of several cells.
  void set_count(column_index column, double units);
  void set_lacks_name() { line_.exported->lacks_name = true; }
  void set_lacks_parent() { line_.exported->lacks_parent = true; }
  void set_untracked(column_index column, std::string_view reason);
  void set_draft(column_index column, std::string_view reason);
  /// The variant's `own` pictures come first.
  void set_pictures(column_index column, std::vector<product_import::picture_link> own,
                    const std::vector<product_import::picture_link>& inherited);

  commerce::product::details& details() { return *line_.row.entry.details; }
  line_read take() && { return std::move(line_); }

 private:
  const csv_row& row_;
  const export_settings& settings_;
  line_read line_;
};

/// `text` in the characters of a SKU, at most `length_max` of them. Spaces become hyphens. If anything else is lost,
/// a hash of the text is appended, so that different texts stay different.
std::string identifier_from(std::string_view text, std::size_t length_max = 64);

/// The key of a `parent`.
std::string parent_key(std::string_view reference);

}  // namespace bv::catalogue::sheets
