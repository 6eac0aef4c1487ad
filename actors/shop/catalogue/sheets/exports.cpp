#include "actors/shop/catalogue/sheets/exports.hpp"

#include <algorithm>

namespace bv::catalogue::sheets {
namespace {

constexpr std::string_view shopify_inventory = "Shopify inventory";

/// Reports each column that is not imported once, at the first row that has a value in it.
void report_ignored_columns(const csv_row& row, const export_header& header, product_import::place& at,
                            line_read& line) {
  for (std::uint32_t column = 0; column < std::min(row.cells.size(), at.headings.size()); ++column) {
    if (header.is_used(column) || row.cells[column].empty() || at.headings[column].empty()) continue;
    if (std::ranges::find(at.ignored_columns, column) != at.ignored_columns.end()) continue;
    at.ignored_columns.push_back(column);
    line.adjustments.push_back({line.number, "", at.headings[column], "column_ignored", "this column is not imported"});
  }
}

}  // namespace

std::string_view export_source(const std::vector<std::string>& headings) {
  const export_header header(headings);
  if (header.find({"Handle", "URL handle"}) && header.find({"Variant Price", "Price"})) return "Shopify";
  if (header.find({"Handle"}) && header.find({"SKU"}) && header.find({"Location", "COO", "HS Code"}))
    return shopify_inventory;
  if (header.find({"Regular price"}) && header.find({"SKU", "ID"})) return "WooCommerce";
  return {};
}

result<std::vector<line_read>> read_export(product_import::place& at, std::vector<csv_row> rows, bool last,
                                           const product_import::begin& file, const habits& formats,
                                           export_context& context) {
  export_header header(at.headings);
  export_settings settings{header, formats, at.separator == ",", file.pictures, at.source == "WooCommerce"};
  if (formats.currency.empty())
    settings.formats.currency = at.assumed_currency.empty() ? context.shop_currency : at.assumed_currency;

  if (at.source == shopify_inventory && !file.stock)
    return product_import::malformed("file_unreadable",
                                     "this is a Shopify inventory file; import it as stock, with --stock");

  std::vector<csv_row> pending;
  for (auto& row : std::exchange(at.pending_rows, {})) pending.push_back({row.line, std::move(row.cells)});
  rows.insert(rows.begin(), std::make_move_iterator(pending.begin()), std::make_move_iterator(pending.end()));
  auto lines = at.source == "Shopify"           ? read_shopify(header, settings, rows, last, at)
               : at.source == shopify_inventory ? read_shopify_inventory(header, settings, rows, last)
                                                : read_woocommerce(header, settings, rows, context);
  for (auto& row : std::span(rows).subspan(lines.size()))
    at.pending_rows.push_back({static_cast<std::uint32_t>(row.line), std::move(row.cells)});
  BV_TRY(header.check_unique());
  if (file.stock) return lines;
  if (formats.currency.empty() && at.assumed_currency.empty() && !lines.empty()) {
    at.assumed_currency = settings.formats.currency;
    lines.front().adjustments.push_back({lines.front().number, "", "", "currency_assumed",
                                         "the file names no currency, so all prices are read as " +
                                             at.assumed_currency + "; specify one to change that"});
  }
  for (std::size_t i = 0; i < lines.size(); ++i) report_ignored_columns(rows[i], header, at, lines[i]);
  return lines;
}

}  // namespace bv::catalogue::sheets
