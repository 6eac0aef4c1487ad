// Shopify's inventory CSV. It has either one row for each variant and location, or one row for each variant and a
// column for each location. The shop has one stock, so locations are added up.

#include <array>
#include <bitvelocity/toolkit/strings.hpp>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/shop/catalogue/sheets/exports.hpp"

namespace bv::catalogue::sheets {
namespace {

struct inventory_columns {
  column_index handle, sku, location, available, on_hand, new_on_hand;
  std::array<column_index, 3> option_values{};
  std::vector<column_index> locations{};
};

inventory_columns find_inventory_columns(export_header& header) {
  inventory_columns columns{.handle = header.use({"Handle"}),
                            .sku = header.use({"SKU"}),
                            .location = header.use({"Location"}),
                            .available = header.use({"Available", "Available (not editable)"}),
                            .on_hand = header.use({"On hand (current)"}),
                            .new_on_hand = header.use({"On hand (new)"})};
  for (std::size_t i = 0; i < columns.option_values.size(); ++i)
    columns.option_values[i] = header.use({"Option" + std::to_string(i + 1) + " Value"});
  if (!columns.available) columns.available = header.use({"On hand"});
  if (columns.location) return columns;
  const auto last_fixed = header.find({"COO", "HS Code", "SKU"}).value_or(0);
  for (auto column = last_fixed + 1; column < header.headings().size(); ++column)
    columns.locations.emplace_back(column);
  return columns;
}

std::optional<double> units_at(export_row& row, column_index column) {
  return common::folded(row.cell(column)) == "not stocked" ? std::nullopt : row.whole_number(column);
}

/// A new count of the units on hand changes the available ones by as much.
std::optional<double> units_in_row(export_row& row, const inventory_columns& columns) {
  std::optional<double> sum;
  for (const auto column : columns.locations)
    if (const auto units = units_at(row, column)) sum = sum.value_or(0) + *units;
  if (!columns.locations.empty()) return sum;
  const auto available = units_at(row, columns.available), counted = units_at(row, columns.new_on_hand);
  if (!counted) return available ? available : units_at(row, columns.on_hand);
  return available ? *available + *counted - units_at(row, columns.on_hand).value_or(*available) : *counted;
}

}  // namespace

std::vector<line_read> read_shopify_inventory(export_header& header, const export_settings& settings,
                                              const std::vector<csv_row>& rows, bool last) {
  const auto columns = find_inventory_columns(header);
  const auto name_of = [&](const csv_row& cells) {
    const export_row row(cells, settings);
    return name_shopify_variant(row, row.cell(columns.handle), columns.option_values, columns.sku);
  };
  auto end = rows.size();
  if (!last && !rows.empty())
    for (const auto unfinished = name_of(rows.back()); end > 0 && name_of(rows[end - 1]) == unfinished;) --end;
  std::map<std::pair<std::string, std::string>, std::vector<std::size_t>> rows_by_variant;
  for (std::size_t at = 0; at < end; ++at) rows_by_variant[name_of(rows[at])].push_back(at);

  std::vector<line_read> lines(end);
  for (const auto& [name, positions] : rows_by_variant) {
    export_row variant(rows[positions.front()], settings);
    variant.inherit({});
    variant.set_sku(columns.sku, name.first, name.second);
    std::optional<double> sum;
    std::set<std::string> locations;
    for (const auto at : positions) {
      export_row row(rows[at], settings);
      if (const auto units = units_in_row(row, columns)) sum = sum.value_or(0) + *units;
      if (!locations.emplace(row.cell(columns.location)).second)
        variant.reject(columns.location,
                       {error_kind::invalid, "sku_twice",
                        "line " + std::to_string(rows[at].line) + " has the same variant and location"});
      lines[at] = std::move(row).take();
      if (lines[at].fault) variant.reject({}, *lines[at].fault);
      lines[at].has_product = false;
    }
    if (sum) variant.set_count(columns.available, *sum);
    lines[positions.front()] = std::move(variant).take();
  }
  return lines;
}

}  // namespace bv::catalogue::sheets
