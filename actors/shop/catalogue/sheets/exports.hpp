#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/shop/catalogue/sheets/export_row.hpp"

/// Reads the product exports of other shop systems without a column mapping.
namespace bv::catalogue::sheets {

/// "Shopify", "Shopify inventory" or "WooCommerce" if these are the headings of such an export; otherwise empty.
std::string_view export_source(const std::vector<std::string>& headings);

/// Reads the next rows of the export that `at` has the header of. Error: `file_unreadable`.
result<std::vector<line_read>> read_export(product_import::place& at, std::vector<csv_row> rows, bool last,
                                           const product_import::begin& file, const habits& formats,
                                           export_context& context);

// The readers that it uses. Each marks its columns in `header`, and returns one result for each row that it has read.

/// Unless the chunk is the last, these two leave out final rows that may continue in the next one.
std::vector<line_read> read_shopify(export_header& header, const export_settings& settings,
                                    const std::vector<csv_row>& rows, bool last, product_import::place& at);
std::vector<line_read> read_shopify_inventory(export_header& header, const export_settings& settings,
                                              const std::vector<csv_row>& rows, bool last);
std::vector<line_read> read_woocommerce(export_header& header, const export_settings& settings,
                                        const std::vector<csv_row>& rows, export_context& context);

/// The `identity` and the `generated` name of a variant, for export_row::set_sku(). Both Shopify files give the same.
std::pair<std::string, std::string> name_shopify_variant(const export_row& row, std::string_view handle,
                                                         std::span<const column_index> option_values, column_index sku);

}  // namespace bv::catalogue::sheets
