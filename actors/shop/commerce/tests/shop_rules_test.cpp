// covers: runtime/common/round_sum.cpp
#include "actors/shop/commerce/rules/shop_rules.hpp"

#include <doctest/doctest.h>

#include "include/bitvelocity/testing.hpp"

using namespace bv;
using namespace bv::commerce;

namespace {

/// What the rules of a node with these settings say.
struct chosen_shop {
  explicit chosen_shop(const shop_choices& chosen) {
    const auto rows = settings_of(chosen);
    REQUIRE(rows.has_value());
    for (const auto& [name, row] : *rows) facts.put(std::string(runtime::settings_name), name, row);
  }
  order_worth worth(const std::string& currency) const { return worth_of(about, currency); }

  test::known_facts facts;
  entity_key self = entity_key::trusted("default", "order", "o-1");
  runtime::context about{{}, self, 0, "", "", 0, facts};
};

std::string code_of(const shop_choices& chosen) {
  const auto rows = settings_of(chosen);
  return rows ? "" : rows.error().code;
}

}  // namespace

TEST_CASE("shop rules: what nobody has chosen is as the contract says") {
  const chosen_shop shop{{}};
  CHECK(rules_of(shop.about) == shop_rules{});
  CHECK(shop.worth("USD") == order_worth{10'00, 10'000'00});
  CHECK(shop.worth("EUR") == order_worth{10'00, 10'000'00});
  CHECK(shop.worth("JPY") == order_worth{1'000, 1'500'000});
  CHECK(shop.worth("IDR").max_minor == 160'000'000'00);
  CHECK(shop.worth("VND").max_minor > 1'000'000'000'000);
  CHECK(price_max_minor(shop.about, "USD") == 1'000'000'00);
}

TEST_CASE("shop rules: an operator's amounts hold for their currency") {
  const chosen_shop shop{{.rules = {.order_lines_max = 7},
                          .order_minimum = {"0 JPY", "1.500 KWD"},
                          .order_maximum = {"20000.00 EUR", "0 USD"}}};
  CHECK(rules_of(shop.about).order_lines_max == 7);
  CHECK(cart_lines_limit(rules_of(shop.about)) == 7);
  CHECK(cart_lines_limit({}) == 100);
  CHECK(cart_lines_limit({.order_lines_max = 7, .cart_lines_max = 20}) == 20);
  CHECK(shop.worth("JPY") == order_worth{0, 1'500'000});
  CHECK(shop.worth("KWD").min_minor == 1'500);
  CHECK(shop.worth("EUR") == order_worth{10'00, 20'000'00});
  CHECK(shop.worth("USD").max_minor > 1'000'000'000'000);
}

TEST_CASE("shop rules: what can't be meant is refused by name") {
  CHECK(code_of({.order_minimum = {"10.00"}}) == "bad_money");
  CHECK(code_of({.order_minimum = {"10 EUX"}}) == "currency_unknown");
  CHECK(code_of({.order_minimum = {"10 EUR", "20 EUR"}}) == "currency_twice");
  CHECK(code_of({.order_maximum = {"-1 EUR"}}) == "amount_negative");
  CHECK(code_of({.order_minimum = {"20 EUR"}, .order_maximum = {"10 EUR"}}) == "minimum_above_maximum");
  CHECK(code_of({.rules = {.order_lines_max = 101}}) == "out_of_range");
  CHECK(code_of({.rules = {.reservation_minutes = 0}}) == "out_of_range");
}
