#include "actors/shop/catalogue/sheets/columns.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/csv.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <charconv>

namespace bv::catalogue::sheets {
namespace {

namespace product = commerce::product;

constexpr std::array<std::string_view, 23> field_names{
    "sku",          "name",           "description", "category",         "price", "currency",
    "initialStock", "family",         "taxClass",    "weightGrams",      "draft", "publishedFrom",
    "pictures",     "compareAtPrice", "tracking",    "requiresShipping", "price", "name",
    "description",  "option",         "text",        "number",           "yesNo"};
static_assert(field_names.size() == static_cast<std::size_t>(field::yes_no) + 1);

template <class Value>
Value& there(std::optional<Value>& value) {
  return value ? *value : value.emplace();
}

result<std::uint32_t> read_count(std::string_view cell, const habits& with) {
  if (cell.empty()) return 0;
  BV_ASSIGN(const auto number, read_number(cell, with));
  std::uint32_t count = 0;
  const auto read = std::from_chars(number.data(), number.data() + number.size(), count);
  if (read.ec != std::errc() || read.ptr != number.data() + number.size())
    return bad_cell("bad_number", cell, "is not a non-negative integer");
  return count;
}

product::translation& translation_in(product::details& all, const std::string& language) {
  auto& list = there(all.translations);
  const auto found = std::ranges::find(list, language, &product::translation::language);
  return found != list.end() ? *found : list.emplace_back(product::translation{language});
}

/// A table has a column for each type and spelling that products give a name; the one that is filled counts.
template <class Named>
void add_named(std::vector<Named>& list, Named made) {
  const auto name = common::folded(made.name);
  const auto same = std::ranges::find_if(list, [&](const Named& one) { return common::folded(one.name) == name; });
  if (same != list.end() && made.value.empty()) return;
  if (same != list.end() && same->value.empty()) list.erase(same);
  list.push_back(std::move(made));
}

/// An export writes a number such as 1.50 after an apostrophe, so that its zeros are kept.
bool is_verbatim_number(std::string_view cell) {
  return cell.size() > 1 && cell.front() == '\'' && cell.find_first_not_of("-.0123456789", 1) == cell.npos;
}

result<void> read_attribute(product::details& all, const column& under, std::string_view cell, const habits& with) {
  product::attribute made{under.of, std::string(cell)};
  if (under.field == field::number && !cell.empty()) {
    made.type = product::attribute_type::number;
    if (!is_verbatim_number(cell)) {
      BV_ASSIGN(made.value, read_number(cell, with));
    } else {
      made.value = cell.substr(1);
    }
  } else if (under.field == field::yes_no && !cell.empty()) {
    made.type = product::attribute_type::yes_no;
    BV_ASSIGN(const bool yes, read_yes_no(cell));
    made.value = yes ? "yes" : "no";
  }
  add_named(there(all.attributes), std::move(made));
  return {};
}

result<void> read_detail(product::details& all, const column& under, std::string_view cell, const habits& with) {
  switch (under.field) {
    case field::family: all.family = cell; return {};
    case field::tax_class: all.tax_class = cell; return {};
    case field::pictures: all.pictures = split(cell, ' '); return {};
    case field::name_in: translation_in(all, under.of).name = cell; return {};
    case field::description_in: translation_in(all, under.of).description = unescaped_cell(cell); return {};
    case field::option: add_named(there(all.options), {under.of, std::string(cell)}); return {};
    case field::weight_grams: return read_count(cell, with).map([&](auto grams) { all.weight = {grams}; });
    case field::price_in:
      return read_money(cell.empty() ? "0" : cell, under.of, with).map([&](auto price) {
        there(all.prices).push_back(price);
      });
    default: return read_attribute(all, under, cell, with);
  }
}

result<void> check_sku(std::string_view cell) {
  if (cell.empty()) return failure(error_kind::invalid, "sku_missing", "each line needs a SKU");
  return check_not_rounded(cell);
}

result<common::money> read_main_money(std::string_view cell, std::string_view currency, const habits& with) {
  if (!currency.empty()) return read_money(cell, currency, with);
  return bad_cell("currency_missing", cell, "has no currency: specify one, or add a currency column");
}

}  // namespace

std::optional<column> column_named(std::string_view heading) {
  const auto colon = heading.find(':');
  auto word = common::folded(heading.substr(0, colon));
  std::erase_if(word, [](char c) { return c == ' ' || c == '_' || c == '-'; });
  std::string of(colon == heading.npos ? "" : heading.substr(colon + 1));
  of.erase(0, of.find_first_not_of(' '));
  if (colon != heading.npos && of.empty()) return std::nullopt;
  if (of.empty() && (word == "stock" || word == "quantity")) return column{field::initial_stock};
  for (std::size_t number = 0; number < field_names.size(); ++number) {
    const auto one = static_cast<field>(number);
    if ((one >= field::price_in) != of.empty() && common::folded(field_names[number]) == word)
      return column{one, unescaped_cell(of)};
  }
  return std::nullopt;
}

std::string heading_of(const column& one) {
  return std::string(field_names[static_cast<std::size_t>(one.field)]) +
         (one.of.empty() ? "" : ":" + escaped_heading(one.of));
}

std::string known_columns() {
  const std::vector<std::string> plain(field_names.begin(), field_names.begin() + static_cast<int>(field::price_in));
  return join(plain, ", ") +
         ", and columns such as price:EUR, name:de, description:de, option:size, text:material, number:litres, "
         "yesNo:lid";
}

result<void> read_cell(row_read& into, const column& under, std::string_view cell, std::string_view currency,
                       const habits& with) {
  if (under.field != field::number || !is_verbatim_number(cell)) cell = without_formula_guard(cell);
  auto& line = into.entry;
  const bool stays = under.field == field::name || under.field == field::category || under.field == field::price;
  if (stays && cell.empty()) return {};
  switch (under.field) {
    case field::sku: line.sku = cell; return check_sku(cell);
    case field::name: line.name = cell; return {};
    case field::description: line.description = unescaped_cell(cell); return {};
    case field::category: line.category = cell; return {};
    case field::currency: return {};
    case field::price: return read_main_money(cell, currency, with).map([&](auto price) { line.price = price; });
    case field::compare_at_price:
      // An amount of 0 removes the price, whatever its currency.
      return (cell.empty() ? common::money{0, "USD"} : read_main_money(cell, currency, with)).map([&](auto price) {
        there(line.details).compare_at_price = price;
      });
    case field::tracking:
      if (!cell.empty()) line.tracking = common::folded(cell);
      return {};
    case field::requires_shipping:
      return read_yes_no(cell.empty() ? "yes" : cell).map([&](bool yes) { there(line.details).shipping = {yes}; });
    case field::initial_stock:
      into.has_count = !cell.empty();
      return read_count(cell, with).map([&](auto units) { line.initial_stock = units; });
    case field::draft: return read_yes_no(cell.empty() ? "no" : cell).map([&](bool yes) { into.draft = yes; });
    case field::published_from:
      return (cell.empty() ? timestamp{} : read_moment(cell, with)).map([&](timestamp at) {
        into.published_from = at;
      });
    default: return read_detail(there(line.details), under, cell, with);
  }
}

}  // namespace bv::catalogue::sheets
