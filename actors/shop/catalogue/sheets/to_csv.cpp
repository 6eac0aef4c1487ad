#include <algorithm>
#include <bitvelocity/toolkit/csv.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <map>
#include <set>

#include "actors/shop/catalogue/sheets/columns.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::catalogue::sheets {
namespace {

std::string attribute_number_cell(const std::string& number, char decimal) {
  const auto normalized = read_number(number, {.decimal = '.'});
  return normalized && *normalized == number ? number_cell(number, decimal) : "'" + number;
}

/// Calls `put` with each column in which the entry has something, and its cell.
template <class Put>
void each_cell(const entry& one, char decimal, Put put) {
  using commerce::all_of;
  using commerce::product::attribute_type;
  using commerce::product::details;
  const auto text = [&](const column& under, const std::optional<std::string>& value) {
    if (value) put(under, as_no_formula(*value));
  };
  const auto long_text = [&](const column& under, const std::optional<std::string>& value) {
    if (value) text(under, escaped_cell(*value));
  };
  const auto amount = [&](const column& under, const common::money& value) {
    const auto written = common::to_text(value);
    put(under, number_cell(written.substr(0, written.find(' ')), decimal));
  };
  text({field::sku}, one.sku);
  text({field::name}, one.name);
  long_text({field::description}, one.description);
  text({field::category}, one.category);
  if (one.price) amount({field::price}, *one.price);
  if (one.price) text({field::currency}, one.price->currency);
  put({field::initial_stock}, std::to_string(one.initial_stock));
  text({field::tracking}, one.tracking);
  if (!one.details) return;

  const auto& more = *one.details;
  text({field::family}, more.family);
  text({field::tax_class}, more.tax_class);
  if (more.weight) put({field::weight_grams}, std::to_string(more.weight->grams));
  if (more.publication && more.publication->draft) put({field::draft}, "yes");
  if (more.publication && more.publication->from != timestamp{})
    put({field::published_from}, to_rfc3339(more.publication->from));
  if (more.compare_at_price) amount({field::compare_at_price}, *more.compare_at_price);
  if (more.shipping && !more.shipping->required) put({field::requires_shipping}, "no");
  if (more.pictures) text({field::pictures}, join(*more.pictures, " "));
  for (const auto& price : all_of(one.details, &details::prices)) amount({field::price_in, price.currency}, price);
  for (const auto& other : all_of(one.details, &details::translations)) {
    text({field::name_in, other.language}, other.name);
    long_text({field::description_in, other.language}, other.description);
  }
  for (const auto& option : all_of(one.details, &details::options)) text({field::option, option.name}, option.value);
  for (const auto& attribute : all_of(one.details, &details::attributes)) {
    if (attribute.type == attribute_type::number)
      put({field::number, attribute.name}, attribute_number_cell(attribute.value, decimal));
    else
      text({attribute.type == attribute_type::text ? field::text : field::yes_no, attribute.name}, attribute.value);
  }
}

std::vector<column> exported_columns(const std::vector<entry>& entries) {
  std::vector<column> columns;
  for (int plain = 0; plain <= static_cast<int>(field::pictures); ++plain)
    columns.push_back({static_cast<field>(plain)});
  std::set<column> seen(columns.begin(), columns.end());
  for (const auto& one : entries)
    each_cell(one, '.', [&](const column& under, const std::string&) {
      if (seen.insert(under).second) columns.push_back(under);
    });
  std::ranges::stable_sort(columns, {}, &column::field);  // options keep the order that they have in products
  return columns;
}

}  // namespace

result<void> check_csv_width(const std::vector<entry>& entries) {
  if (exported_columns(entries).size() <= columns_max) return {};
  return failure(error_kind::invalid, "export_too_wide",
                 "the products need more than " + std::to_string(columns_max) + " columns: export them as NDJSON");
}

std::string to_csv(const std::vector<entry>& entries, char decimal) {
  const auto columns = exported_columns(entries);
  const auto separator = decimal == ',' ? ';' : ',';
  std::map<column, std::size_t> places;
  std::vector<std::string> cells;
  for (const auto& one : columns) {
    places[one] = cells.size();
    cells.push_back(heading_of(one));
  }
  auto table = "\xef\xbb\xbf" + csv_line(cells, separator);
  for (const auto& one : entries) {
    cells.assign(columns.size(), {});
    each_cell(one, decimal, [&](const column& under, std::string cell) { cells[places[under]] = std::move(cell); });
    table += csv_line(cells, separator);
  }
  return table;
}

}  // namespace bv::catalogue::sheets
