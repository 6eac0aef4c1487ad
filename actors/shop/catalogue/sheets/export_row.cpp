#include "actors/shop/catalogue/sheets/export_row.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <cmath>

#include "actors/shop/catalogue/sheets/html_text.hpp"
#include "actors/shop/catalogue/sheets/woocommerce_headings.hpp"

namespace bv::catalogue::sheets {
namespace {

// Limits of the product and picture contracts.
constexpr std::size_t sku_length_max = 64, description_length_max = 4'000, option_value_length_max = 60;
constexpr std::size_t product_pictures_max = 20, picture_text_length_max = 300;
constexpr double initial_units_max = 1'000'000, weight_grams_max = 10'000'000;

constexpr std::size_t url_size_bytes_max = 2'000, suffix_digits = 8;

std::string heading_key(std::string_view heading) {
  auto key = common::folded(heading);
  std::erase_if(key, [](char c) { return c == ' ' || c == '_' || c == '-' || c == '\t'; });
  return key;
}

bool is_control_character(char c) { return static_cast<unsigned char>(c) < ' '; }

bool is_sku_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
}

std::string with_hash_suffix(std::string_view identifier, std::string_view hashed, std::size_t length_max) {
  std::string result(identifier.substr(0, length_max - suffix_digits - 1));
  if (!result.empty() && !result.ends_with('-')) result += '-';
  return result + to_hex(hash128(hashed)).substr(0, suffix_digits);
}

std::string in_quotes(std::string_view text) {
  constexpr std::size_t quoted_length_max = 80;
  return "'" + std::string(common::beginning_of(text, quoted_length_max)) + "'";
}

/// WooCommerce writes 0.5 as ".5".
std::string with_leading_zero(std::string_view number) {
  return (number.starts_with('.') || number.starts_with(',') ? "0" : "") + std::string(number);
}

/// Of a result of read_number(). Very long numbers become infinite.
double to_double(std::string_view number) {
  const bool negative = number.starts_with('-');
  double value = 0, scale = 1;
  bool in_fraction = false;
  for (const char c : number.substr(negative ? 1 : 0)) {
    if (c == '.')
      in_fraction = true;
    else if (in_fraction)
      value += (c - '0') * (scale /= 10);
    else
      value = value * 10 + (c - '0');
  }
  return negative ? -value : value;
}

/// Rounds half up to the decimals of the currency, on the digits themselves.
result<common::money> rounded_amount(const std::string& number, const std::string& currency) {
  BV_ASSIGN(const auto unit, common::parse_amount("1", currency));
  const auto decimals = std::to_string(unit).size() - 1;
  const auto point = number.find('.');
  if (point == number.npos || number.size() <= point + 1 + decimals || number.starts_with('-'))
    return bad_cell("bad_money", number, "is not an amount of " + currency);
  BV_ASSIGN(const auto minor,
            common::parse_amount(number.substr(0, decimals == 0 ? point : point + 1 + decimals), currency));
  return common::money{minor + (number[point + 1 + decimals] >= '5' && minor < INT64_MAX ? 1 : 0), currency};
}

}  // namespace

std::string identifier_from(std::string_view text, std::size_t length_max) {
  const bool is_ascii = std::ranges::none_of(text, [](char c) { return static_cast<unsigned char>(c) >= 0x80; });
  std::string identifier;
  bool loses_characters = !is_ascii, separated = false;
  for (const char c : is_ascii ? std::string(text) : common::folded(text)) {
    if (!is_sku_character(c)) {
      separated = true;
      loses_characters = loses_characters || c != ' ';
      continue;
    }
    if (separated && c != '-' && !identifier.empty() && !identifier.ends_with('-')) identifier += '-';
    identifier += c;
    separated = false;
  }
  const bool fits = !loses_characters && !identifier.empty() && identifier.size() <= length_max;
  return fits ? identifier : with_hash_suffix(identifier, text, length_max);
}

std::string parent_key(std::string_view reference) { return to_hex(hash128(reference)); }

export_header::export_header(const std::vector<std::string>& headings) : headings_(headings), used_(headings.size()) {
  for (const auto& heading : english_woocommerce_headings(headings)) keys_.push_back(heading_key(heading));
}

column_index export_header::find(std::initializer_list<std::string_view> names) const {
  for (const auto name : names)
    if (const auto found = std::ranges::find(keys_, heading_key(name)); found != keys_.end())
      return static_cast<std::size_t>(found - keys_.begin());
  return std::nullopt;
}

column_index export_header::use(std::initializer_list<std::string_view> names) {
  const auto column = find(names);
  if (column) used_[*column] = true;
  return column;
}

result<void> export_header::check_unique() const {
  for (std::size_t column = 0; column < keys_.size(); ++column)
    if (used_[column] && std::ranges::count(keys_, keys_[column]) > 1)
      return bad_cell("file_unreadable", headings_[column], "is in the header twice");
  return {};
}

export_row::export_row(const csv_row& row, const export_settings& settings)
    : row_(row), settings_(settings), line_{.number = static_cast<std::uint32_t>(row.line)} {
  const bool is_shortened = settings.omits_empty_cells && row.cells.size() < settings.header.headings().size();
  if (auto fits = check_cell_count(row.cells, settings.header.headings()); !fits && !is_shortened)
    line_.fault = std::move(fits).error();
  line_.has_product = line_.fault.has_value();
}

std::string_view export_row::cell(column_index column) const {
  if (!column || *column >= row_.cells.size()) return {};
  return without_formula_guard(trimmed_cell(row_.cells[*column]));
}

void export_row::adjust(column_index column, const char* code, std::string message) {
  line_.adjustments.push_back(
      {line_.number, "", column ? settings_.header.headings()[*column] : "", code, std::move(message)});
}

void export_row::reject(column_index column, error why) {
  if (line_.fault) return;
  why.context = column ? settings_.header.headings()[*column] : "";
  line_.fault = std::move(why);
  line_.has_product = true;
}

std::string export_row::single_line(column_index column, std::string_view text, std::size_t length_max) {
  std::string line(common::beginning_of(text, length_max));
  if (line.size() < text.size())
    adjust(column, "text_shortened", "shortened to " + std::to_string(length_max) + " characters");
  if (std::ranges::none_of(line, is_control_character)) return line;
  std::ranges::replace_if(line, is_control_character, ' ');
  adjust(column, "text_changed", "tabs and line breaks are replaced with spaces");
  return line;
}

std::string export_row::option_name(column_index column) {
  auto name = single_line(column, cell(column), option_name_length_max);
  if (name.find(':') == name.npos) return name;
  std::ranges::replace(name, ':', ' ');
  adjust(column, "text_changed", "colons are removed from " + in_quotes(cell(column)));
  return std::string(trimmed_cell(name));
}

std::string export_row::description(column_index column, std::string_view html, bool keeps_line_breaks) {
  auto text = html_to_text(html, keeps_line_breaks);
  if (text != html && html.find_first_of("<&") != html.npos)
    adjust(column, "html_removed", "the description is converted from HTML to plain text");
  if (common::beginning_of(text, description_length_max).size() == text.size()) return text;
  adjust(column, "text_shortened", "shortened to " + std::to_string(description_length_max) + " characters");
  return std::string(common::beginning_of(text, description_length_max - 1)) + "…";
}

std::string export_row::family(column_index column, std::string_view text) {
  auto family = identifier_from(text);
  if (family != text) adjust(column, "family_changed", in_quotes(text) + " becomes the family " + family);
  return family;
}

bool export_row::flag(column_index column, bool if_empty) {
  const auto text = cell(column);
  if (text == "0.0" || text == "1.0") return text == "1.0";  // as data tools save a numeric column
  return text.empty() ? if_empty : value_or_reject(column, read_yes_no(text)).value_or(if_empty);
}

std::optional<common::money> export_row::amount(column_index column) {
  if (cell(column).empty()) return std::nullopt;
  const auto& formats = settings_.formats;
  const auto text = with_leading_zero(cell(column));
  auto exact = read_money(text, formats.currency, formats);
  if (exact) return *std::move(exact);
  auto rounded = read_number(text, formats).and_then([&](const std::string& number) {
    return rounded_amount(number, formats.currency);
  });
  if (!rounded) return value_or_reject(column, std::move(exact));
  adjust(column, "price_rounded", in_quotes(text) + " is rounded to " + common::to_text(*rounded));
  return *std::move(rounded);
}

std::uint32_t export_row::grams(column_index column, double grams_per_unit) {
  if (cell(column).empty()) return 0;
  auto formats = settings_.formats;
  // Neither shop system groups thousands, so 1.250 is not ambiguous in a file that it has written itself.
  if (formats.decimal == 0 && settings_.comma_separated && cell(column).find(',') == std::string_view::npos)
    formats.decimal = '.';
  const auto number = value_or_reject(column, read_number(with_leading_zero(cell(column)), formats));
  const auto grams = number ? std::round(to_double(*number) * grams_per_unit) : 0;
  if (grams >= 0 && grams <= weight_grams_max) return static_cast<std::uint32_t>(grams);
  reject(column, bad_cell("bad_number", cell(column), "is not a weight from 0 to 10,000 kg").value());
  return 0;
}

void export_row::add_picture(column_index column, std::string_view url, std::string_view text,
                             std::vector<product_import::picture_link>& links) {
  if (url.empty() || !settings_.imports_pictures) return;
  if (std::ranges::find(links, url, &product_import::picture_link::url) != links.end()) return;
  if (url.size() > url_size_bytes_max || links.size() == product_pictures_max)
    return adjust(column, "picture_omitted", "a product has at most 20 pictures, with URLs of at most 2,000 bytes");
  std::string alternative(common::beginning_of(text, picture_text_length_max));
  std::ranges::replace_if(alternative, is_control_character, ' ');
  links.push_back({"import-" + to_hex(hash128(url)), std::string(url), std::move(alternative), line_.number});
}

void export_row::inherit(const product_import::parent& parent) {
  line_.has_product = true;
  line_.exported.emplace();
  auto& entry = line_.row.entry;
  entry.name = parent.name;
  entry.description = parent.description;
  entry.category = parent.category;
  entry.details = {.family = parent.family, .tax_class = parent.tax_class};
  if (parent.visibility != product_import::visibility::unstated)
    line_.row.draft = parent.visibility == product_import::visibility::draft;
}

void export_row::set_sku(column_index column, std::string_view identity, std::string_view generated) {
  const auto written = cell(column);
  // Shopify puts an apostrophe before a SKU that a spreadsheet would read as a number.
  const auto original = written.substr(written.starts_with('\'') ? 1 : 0);
  auto& sku = line_.row.entry.sku;
  sku = identifier_from(original.empty() ? generated : original);
  if (auto intact = check_not_rounded(original); !intact) reject(column, std::move(intact).error());
  if (original.empty())
    adjust(column, "sku_generated", "the variant has no SKU and gets " + sku);
  else if (sku != original)
    adjust(column, "sku_changed", in_quotes(written) + " becomes " + sku);
  else if (sku != written)
    adjust(column, "sku_unquoted", "the apostrophe before " + sku + " is removed");
  line_.exported->alternative_sku = with_hash_suffix(sku, identity, sku_length_max);
}

void export_row::add_option(column_index column, const std::string& name, std::string_view value) {
  if (!details().options) details().options.emplace();
  details().options->push_back({name, single_line(column, value, option_value_length_max)});
}

void export_row::set_price(column_index column, const std::optional<common::money>& price,
                           const std::optional<common::money>& previous) {
  const common::money zero{0, settings_.formats.currency};
  const auto& charged = line_.row.entry.price.emplace(price.value_or(zero));
  const bool reduced = previous && previous->minor > charged.minor;
  details().compare_at_price = reduced ? *previous : zero;
  if (reduced)
    adjust(column, "sale_price",
           "sold at " + common::to_text(charged) + ", with " + common::to_text(*previous) + " as the compare-at price");
  if (charged.minor != 0) return;
  line_.row.draft = true;
  adjust(column, "price_zero", "imported as a draft, because a product needs a price above 0 to be published");
}

std::optional<double> export_row::whole_number(column_index column) {
  if (cell(column).empty()) return std::nullopt;
  const auto number = value_or_reject(column, read_number(cell(column), settings_.formats));
  if (!number) return std::nullopt;
  const auto value = to_double(*number);
  if (value == std::trunc(value)) return value;
  reject(column, bad_cell("bad_number", cell(column), "is not a whole number").value());
  return std::nullopt;
}

void export_row::set_count(column_index column) {
  if (const auto units = whole_number(column)) set_count(column, *units);
}

void export_row::set_count(column_index column, double units) {
  auto& stock = line_.row.entry.initial_stock;
  stock = static_cast<std::uint32_t>(std::clamp(units, 0.0, initial_units_max));
  line_.row.has_count = true;
  if (units < 0 || units > initial_units_max)
    adjust(column, "stock_limited", "the stock " + in_quotes(cell(column)) + " becomes " + std::to_string(stock));
}

void export_row::set_untracked(column_index column, std::string_view reason) {
  line_.row.entry.tracking = "untracked";
  adjust(column, "stock_untracked", "the product never sells out, because " + std::string(reason));
}

void export_row::set_draft(column_index column, std::string_view reason) {
  line_.row.draft = true;
  adjust(column, "made_draft", "imported as a draft, because " + std::string(reason));
}

void export_row::set_pictures(column_index column, std::vector<product_import::picture_link> own,
                              const std::vector<product_import::picture_link>& inherited) {
  for (const auto& link : inherited)
    if (std::ranges::find(own, link.id, &product_import::picture_link::id) == own.end()) own.push_back(link);
  if (own.empty()) return;
  if (own.size() > product_pictures_max) {
    own.resize(product_pictures_max);
    adjust(column, "picture_omitted", "a product has at most 20 pictures");
  }
  auto& ids = details().pictures.emplace();
  for (const auto& link : own) ids.push_back(link.id);
  line_.exported->pictures = std::move(own);
}

}  // namespace bv::catalogue::sheets
