// Each condition of a rate, a promotion, a return and a report, on both sides of its limit.
#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/tests/trade/open_shop.hpp"
#include "actors/shop/commerce/views/queries.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace bv::commerce::trade {
namespace {

using namespace std::chrono_literals;

/// The cheapest bill of a new cart.
bill priced(open_shop& here, const std::vector<order::units>& items, destination to,
            std::vector<std::string> coupons = {}) {
  here.tell<cart::contract>("ada", cart::clear{});
  here.fill("ada", items);
  here.tell<cart::contract>("ada", cart::ask_quote{std::move(to), std::move(coupons)});
  return here.look<cart::contract>("ada").quotes.at(0).bill;
}

TEST_CASE(
    "conditions: a shipping rate holds up to its weight, from its worth on, in its currency and at its postal codes") {
  auto terms = german_terms();
  terms.shipping = {{"post",
                     "Post",
                     "books",
                     {{.price = {1, "EUR"}},
                      {.postal_prefixes = {"25"}, .price = usd(9'00)},
                      {.goods_min_minor = 50'00, .price = usd(0)},
                      {.grams_max = 800, .price = usd(2'00)},
                      {.price = usd(5'00)}}}};
  open_shop here(terms);
  const auto shipping = [&](std::uint32_t mugs, const char* code = "10115") {
    return *priced(here, {{"MUG", mugs}}, {"DE", "", code}).shipping;
  };
  CHECK(shipping(2).price_minor == 2'00);
  CHECK(shipping(3).price_minor == 5'00);
  CHECK(shipping(4).price_minor == 0);
  CHECK(shipping(4, "25980").price_minor == 9'00);
  CHECK(shipping(1).tax_percent == "7");
}

TEST_CASE("conditions: a region's tax is for that region alone") {
  open_shop here({.seller = {"Shop", "Here", "US"}, .tax_rates = {{"US", "NY", "", "", "Sales tax", "8"}}});
  CHECK(priced(here, {{"MUG", 1}}, {"US", "NY", "10004"}).total == usd(13'50));
  CHECK(priced(here, {{"MUG", 1}}, {"US", "OR", "97201"}).total == usd(12'50));
}

TEST_CASE(
    "conditions: a promotion holds from its minimum on, in its currency, and for a sale's goods only if it combines") {
  open_shop here;
  here.offer("FROM", {.percent = 10, .minimum = usd(25'00)});
  here.offer("EURO", {.kind = promotion::kind::amount, .amount = common::money{1'00, "EUR"}});
  here.offer("ALONE", {.percent = 10});
  CHECK(priced(here, {{"MUG", 2}}, {"DE"}, {"FROM"}).discounts.at(0).minor == 2'50);
  CHECK(here.refusal<cart::contract>("ada", cart::ask_quote{.coupons = {{"EURO"}}}) == "coupon_unfit");
  here.tell<sale::contract>("s", sale::plan{"MUG", usd(10'00), {}, here.time.now() + 1h});
  CHECK(priced(here, {{"MUG", 1}, {"BOOK", 1}}, {"DE"}, {"ALONE"}).discounts.at(0).minor == 1'07);
}

TEST_CASE("conditions: a cart takes as many of a quota as were claimed") {
  open_shop here;
  here.tell<sale::contract>("s", sale::plan{"MUG", usd(10'00), {}, here.time.now() + 1h, 5});
  here.tell<sale::contract>("s", sale::claim{1}, "ada");
  CHECK(here.refusal<cart::contract>("ada", cart::add_item{"MUG", 1}) == "");
  CHECK(here.refusal<cart::contract>("ada", cart::add_item{"MUG", 1}) == "claim_needed");
}

TEST_CASE(
    "conditions: no more is received than was announced, nor in a dispute, and it is for sale only if staff say so") {
  open_shop here;
  here.sell("DRAFT", 12'50, "New", {.publication = {{.draft = true}}});
  here.buy("o", {{"MUG", 4}});
  CHECK(here.on_order("o", order::send_parcel{order::unit_list{{"MUG", 3}}}) == "");
  CHECK(here.on_order("o", order::ask_return{"r", {{"MUG", 1}}, order::unit_list{{"DRAFT", 1}}}, "ada") ==
        "exchange_unequal");
  CHECK(here.on_order("o", order::ask_return{"s", {{"MUG", 1}}}, "ada") == "");
  CHECK(here.on_order("o", order::receive_return{"s", order::unit_list{{"MUG", 2}}}) == "units_unknown");
  CHECK(here.on_order("o", order::note_dispute{"d", true}, "") == "");
  CHECK(here.on_order("o", order::receive_return{"s"}) == "order_disputed");
  CHECK(here.on_order("o", order::send_parcel{}) == "order_disputed");
  CHECK(here.on_order("o", order::note_dispute{"d", false}, "") == "");
  CHECK(here.on_order("o", order::receive_return{"s"}) == "");
  CHECK(here.refunded("o") == 12'50);
  CHECK(here.available("MUG") == 16);
}

TEST_CASE("conditions: a report has each channel by itself") {
  open_shop here;
  here.buy("o", {{"MUG", 1}});
  here.buy("p", {{"MUG", 2}}, {.channel = "stall"});
  std::map<std::string, std::int64_t> units;
  for (const auto& row : here.answer<desk::report>(desk::sales_report{desk::grouping::channel}).rows)
    units[row.key] = row.units;
  CHECK(units == std::map<std::string, std::int64_t>{{"stall", 2}, {"web", 1}});
}

TEST_CASE("conditions: a report has the refund of an order of the first release") {
  constexpr timestamp noon = timestamp{} + std::chrono::days{1} + 12h;
  test::read_model model{make_orders_by_customer()};
  for (const auto& fact :
       std::vector<order::event>{order::placed{"o", "ada", {{"MUG", "Mug", 2, usd(12'50)}}, usd(25'00), "o", noon},
                                 order::paid{noon}, order::refunded{usd(25'00), "", noon}})
    model.see<order::contract>("order", "o", fact);
  const auto report =
      test::ask<desk::report>(*make_sales_report(model.rows), desk::sales_report{.until = "1970-01-02"});
  REQUIRE(report);
  CHECK(report->totals.at(0).gross_minor == 25'00);
  CHECK(report->totals.at(0).refunds_minor == 25'00);
}

}  // namespace
}  // namespace bv::commerce::trade
