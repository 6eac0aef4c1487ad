#include <doctest/doctest.h>
#include <rapidcheck.h>

#include "actors/shop/catalogue/rules/import_entry.hpp"
#include "actors/shop/catalogue/rules/product_rules.hpp"
#include "actors/shop/catalogue/sheets/reader.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::catalogue::sheets {
namespace {

namespace round_trip {

using commerce::product::attribute_type;
using commerce::product::details;
using commerce::product::state;

std::string any_text(bool multi_line = false) {
  std::vector<std::string> parts{"a", "ß", "漢", " ", "=", "-", "'", "\"", ",", ";", "_x000D_", "_", "<b>", "&amp;"};
  if (multi_line) parts.insert(parts.end(), {"\n", "\r", "\r\n", "\t", std::string(1, '\0')});
  std::string text;
  for (int count = *rc::gen::inRange(1, 5); count > 0; --count) text += *rc::gen::elementOf(parts);
  return text;
}

bool sometimes() { return *rc::gen::arbitrary<bool>(); }

/// Each product has names of its own, so a table has more columns of a kind than one product may fill.
entry any_product(int number) {
  const auto own = std::to_string(number);
  const std::string currency = *rc::gen::element("EUR", "JPY", "KWD");
  const auto price = *rc::gen::inRange<std::int64_t>(0, 99'999);
  details more{.options = {{{any_text() + own, any_text()}}}, .publication = {{price == 0 || sometimes()}}};
  auto& attributes = more.attributes.emplace();
  for (int i = 0; i < 8; ++i) attributes.push_back({own + "t" + std::to_string(i), "x"});
  attributes.push_back({"text" + own, any_text()});
  attributes.push_back(
      {"litres", *rc::gen::element("1.50", "007", "-0.250", "-3", "1.125", "1234.5"), attribute_type::number});
  attributes.push_back({"lid", sometimes() ? "yes" : "no", attribute_type::yes_no});
  const std::string language{'a', static_cast<char>('a' + number)};
  more.translations = {{{language, any_text()}, {language + "-XX", {}, any_text(true)}}};
  if (sometimes()) more.family = "-F";
  if (sometimes()) more.prices = {{{1'250, "USD"}}};
  if (sometimes()) more.pictures = {{"front", "back"}};
  if (sometimes()) more.weight = {1'234};
  if (sometimes()) more.compare_at_price = {1'125, currency};
  if (sometimes()) more.publication->from = test::start;
  const auto tracking = sometimes() ? std::optional<std::string>("untracked") : std::nullopt;
  return {"-" + own, any_text(), any_text(true), any_text(), {{price, currency}}, 7, more, tracking};
}

state entered(state product, const entry& line) {
  const test::known_facts facts;
  const auto key = entity_key::trusted("default", "product", "p");
  const auto events = commerce::product::decide(product, line, {test::start, key, 0, {}, {}, 0, facts});
  RC_ASSERT(events.has_value());
  for (const auto& event : *events) commerce::product::evolve(product, event);
  return product;
}

}  // namespace round_trip

}  // namespace

TEST_CASE("round trip: an exported catalogue changes nothing in its own shop, and makes the same products in another") {
  using namespace round_trip;
  CHECK(rc::check([] {
    std::vector<state> products;
    std::vector<entry> exported;
    for (int number = 0; number < 12; ++number) {
      const auto made = any_product(number);
      const auto& product = products.emplace_back(entered({}, made));
      exported.push_back({product.sku, product.name, product.description, product.category, product.price,
                          made.initial_stock, product.details, made.tracking});
    }
    product_import::place at;
    auto lines = read_chunk(at, to_csv(exported, sometimes() ? ',' : '.'), true, {});
    RC_ASSERT(lines && lines->size() == products.size());
    for (std::size_t i = 0; i < products.size(); ++i) {
      auto row = (*lines)[i].row;
      RC_ASSERT(!(*lines)[i].fault);
      RC_ASSERT(row.entry.initial_stock == 7U && row.entry.tracking == exported[i].tracking);
      row.entry.details->publication = {*row.draft, *row.published_from};
      for (const auto& known : {products[i], state{}}) {
        auto line = row.entry;
        RC_ASSERT(product_import::check_entry(line, known).has_value());
        RC_ASSERT(entered(known, line) == products[i]);
      }
    }
  }));
}

TEST_CASE("round trip: an empty cell of a wide table still removes the option that the product has") {
  const commerce::product::state known{.details = {{.options = {{{"o3", "x"}}}}}};
  entry line{.sku = "A", .details = {{.options = std::vector<commerce::product::option>{}}}};
  for (int i = 0; i < 12; ++i) line.details->options->push_back({"o" + std::to_string(i), i == 5 ? "y" : ""});
  REQUIRE(product_import::check_entry(line, known));
  CHECK(line.details->options == std::vector<commerce::product::option>{{"o3", ""}, {"o5", "y"}});
}

TEST_CASE("round trip: a catalogue that needs too many columns is not exported as CSV") {
  std::vector<entry> entries;
  entries.reserve(columns_max);
  for (std::size_t i = 0; i < columns_max; ++i)
    entries.push_back({.sku = "A", .details = {{.options = {{{"o" + std::to_string(i), "x"}}}}}});
  CHECK(check_csv_width(entries).error().code == "export_too_wide");
  entries.resize(columns_max - 20);
  CHECK(check_csv_width(entries));
}

}  // namespace bv::catalogue::sheets
