// covers: actors/shop/commerce/rules/pricing/kept_goods.cpp
#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/tests/trade/open_shop.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::commerce::trade {
namespace {

using order::unit_list;
using refund_parts_list = std::vector<order::refund_part>;

TEST_CASE("partial returns: a free unit is charged, at its own tax rate, when the paid units are cancelled") {
  auto terms = german_terms();
  terms.shipping = {{"parcel", "Parcel", "", {{.price = usd(4'90)}}}};
  open_shop here(terms);
  here.sell("A", 100'00, "Goods", {});
  here.sell("B", 100'00, "Goods", {});
  here.sell("C", 99'00, "Goods", {.tax_class = "books"});
  here.offer("THREE", {.kind = promotion::kind::take_and_pay, .take = 3, .pay = 2});
  here.buy("o", {{"A", 1}, {"B", 1}, {"C", 1}}, with_coupons({"THREE"}));
  here.offer("THREE", {.percent = 50});  // the order keeps the conditions that it was placed with
  CHECK(here.on_order("o", order::cancel_lines{{{"A", 1}, {"B", 1}}}, "ada") == "");
  CHECK(here.refunded("o") == 101'00);
  CHECK(here.order("o").refunds.back().parts ==
        refund_parts_list{{"A", 100'00, 15'97}, {"B", 100'00, 15'97}, {"C", -99'00, -6'48, "7", true}});
  const auto note = here.answer<desk::sheet>(desk::print_invoice{"C-000001"}).content;
  CHECK(note.find("Discount that no longer applies") != note.npos);

  CHECK(here.on_order("o", order::ship{}) == "");
  CHECK(here.on_order("o", order::ask_return{"r", {{"C", 1}}}, "ada") == "");
  CHECK(here.on_order("o", order::receive_return{.return_id = "r", .shipping = true}) == "");
  CHECK(here.refunded("o") == 204'90);
  CHECK(here.order("o").status == order::status::refunded);
  for (const auto& row : here.answer<desk::tax_report>(desk::tax_by_rate{}).rows) CHECK(row.tax_minor == 0);
}

TEST_CASE("partial returns: cancelling the paid unit of two for one refunds nothing") {
  open_shop here;
  here.sell("A", 200'00, "Dear", {});
  here.sell("B", 200'00, "Dear", {});
  here.offer("TWO", {.kind = promotion::kind::take_and_pay, .take = 2, .pay = 1, .categories = {"Dear"}});
  here.buy("o", {{"A", 1}, {"B", 1}, {"MUG", 1}}, with_coupons({"TWO"}));
  CHECK(here.on_order("o", order::cancel_lines{{{"B", 1}}}, "ada") == "");
  CHECK(here.refunded("o") == 0);
  CHECK(here.available("B") == 20);
  // The mug alone does not ship free.
  CHECK(here.on_order("o", order::cancel_lines{{{"A", 1}}}, "ada") == "");
  CHECK(here.refunded("o") == 200'00 - 4'90);
}

TEST_CASE("partial returns: only staff can cancel below a minimum, and the tax moves to the kept goods") {
  open_shop here;
  here.sell("BIG", 90'00, "Goods", {});
  here.offer("HALF", {.percent = 50, .minimum = usd(100'00)});
  CHECK(here.buy("o", {{"BIG", 1}, {"BOOK", 1}}, with_coupons({"HALF"})).total == usd(50'35));
  const order::cancel_lines book{{{"BOOK", 1}}};
  CHECK(here.on_order("o", book, "ada") == "discount_lost");
  CHECK(here.order("o").returned.empty());

  CHECK(here.on_order("o", book) == "");
  CHECK(here.refunded("o") == 0);
  CHECK(here.order("o").withheld_minor == 5'35);
  CHECK(here.order("o").shortfall_minor == 94'90 - 50'35);
  CHECK(here.order("o").refunds.size() == 1);
  for (const auto& row : here.answer<desk::tax_report>(desk::tax_by_rate{}).rows)
    CHECK(row.tax_minor == (row.percent == "19" ? 8'03 : 0));
  const auto note = here.answer<desk::sheet>(desk::print_invoice{"C-000001"}).content;
  CHECK(note.find("Discount that no longer applies") != note.npos);

  SUBCASE("the order is cancelled") { CHECK(here.on_order("o", order::request_cancellation{}, "ada") == ""); }
  SUBCASE("the order is refunded") { CHECK(here.on_order("o", order::request_refund{}, "ada") == ""); }
  CHECK(here.refunded("o") == 50'35);
  CHECK(here.order("o").withheld_minor == 0);
  CHECK(here.order("o").shortfall_minor == 0);
  for (const auto& row : here.answer<desk::tax_report>(desk::tax_by_rate{}).rows) CHECK(row.tax_minor == 0);
  CHECK(here.notes.empty());
}

TEST_CASE("partial returns: the merchant's own amount stands, and the deduction is not made twice") {
  open_shop here;
  here.offer("BIG", {.percent = 20, .minimum = usd(50'00)});
  here.buy("o", {{"MUG", 4}}, with_coupons({"BIG"}));
  CHECK(here.on_order("o", order::ship{}) == "");
  CHECK(here.on_order("o", order::accept_refund{.lines = unit_list{{"MUG", 1}}, .amount = usd(2'50)}) == "");
  CHECK(here.on_order("o", order::accept_refund{.lines = unit_list{{"MUG", 1}}}) == "");
  CHECK(here.refunded("o") == 40'00 - 25'00);
}

TEST_CASE("partial returns: an exchange carries no discount to goods that would not have had it") {
  using namespace std::chrono_literals;
  open_shop here;
  here.sell("TEA", 29'90, "Food", {});
  here.sell("SOCK", 14'95, "Clothes", {});
  here.offer("CLOTHES", {.percent = 50, .categories = {"Clothes"}});
  here.offer("TWO", {.kind = promotion::kind::take_and_pay, .take = 2, .pay = 1});
  const auto exchange = [&](const std::string& id, const order::units& back, const std::string& sku) {
    here.on_order(id, order::ship{});
    return here.on_order(id, order::ask_return{"r", {back}, unit_list{{sku, 1}}}, "ada");
  };
  here.buy("coupon", {{"SHIRT-M", 1}}, with_coupons({"CLOTHES"}));
  CHECK(exchange("coupon", {"SHIRT-M", 1}, "TEA") == "exchange_unequal");
  CHECK(exchange("coupon", {"SHIRT-M", 1}, "SHIRT-L") == "");
  here.buy("free", {{"SOCK", 2}}, with_coupons({"TWO"}));
  CHECK(exchange("free", {"SOCK", 2}, "SHIRT-L") == "exchange_unequal");
  here.tell<sale::contract>("s", sale::plan{"TEA", usd(10'00), {}, here.time.now() + 1h});
  here.buy("sale", {{"TEA", 1}}, with_coupons({}));
  CHECK(exchange("sale", {"TEA", 1}, "SHIRT-L") == "exchange_unequal");
  CHECK(exchange("sale", {"TEA", 1}, "TEA") == "");
}

TEST_CASE("partial returns: a refund of the shipping has the shipping's tax, and is made once") {
  auto terms = german_terms();
  terms.shipping = {{"parcel", "Parcel", "", {{.price = usd(5'95)}}}};
  open_shop here(terms);
  here.buy("o", {{"BOOK", 10}});
  CHECK(here.on_order("o", order::accept_refund{.shipping = true}) == "");
  CHECK(here.order("o").refunds.back().parts == refund_parts_list{{"", 5'95, 95}});
  CHECK(here.on_order("o", order::accept_refund{.shipping = true}) == "refund_above_total");
}

TEST_CASE("partial returns: totals and refunds in dinars end in 0") {
  open_shop here({.seller = {"Shop", "Here", "DE"}, .tax_rates = {{"DE", "", "", "", "VAT", "19"}}});
  here.tell<product::contract>(
      "DATES", product::create{
                   .sku = "DATES", .name = "Dates", .category = "Food", .price = {4'115, "KWD"}, .initial_stock = 9});
  const auto bill = here.buy("o", {{"DATES", 3}}).particulars->bill;
  CHECK(bill.total.minor == 14'690);
  CHECK(bill.taxes == std::vector<tax_sum>{{"VAT", "19", 12'344, 2'346}});
  for (const std::int64_t refunded : {4'890, 9'790, 14'690}) {
    CHECK(here.on_order("o", order::cancel_lines{{{"DATES", 1}}}) == "");
    CHECK(here.refunded("o") == refunded);
  }
}

TEST_CASE("free orders: free pickup is the default, and the order is paid without a payment") {
  auto terms = german_terms();
  terms.shipping = {{"express", "Express", "", {{.price = usd(15'00)}}}, {"pickup", "Pickup", "", {{.price = usd(0)}}}};
  open_shop here(terms);
  here.offer("ALL", {.percent = 100});
  here.fill("ada", {{"MUG", 1}});
  here.tell<cart::contract>("ada", cart::ask_quote{destination{"DE"}, {{"ALL"}}});
  const auto bill = here.look<cart::contract>("ada").quotes.at(0).bill;
  CHECK(bill.shipping->method == "pickup");
  CHECK(bill.total == usd(0));
  CHECK(here.buy("o", {}, {.coupons = {{"ALL"}}}).total == usd(0));
  CHECK(here.on_order("o", order::request_cancellation{}, "ada") == "");
  CHECK(here.order("o").status == order::status::cancelled);
  here.buy("p", {{"MUG", 1}}, {.coupons = {{"ALL"}}});
  CHECK(here.on_order("p", order::cancel_lines{{{"MUG", 1}}}, "ada") == "");
  CHECK(here.order("p").status == order::status::refunded);
  CHECK(here.available("MUG") == 20);
  CHECK(here.notes.empty());
}

TEST_CASE("free orders: they end without a refund when nothing is kept, and each unit is restocked once") {
  using test::start;
  const particulars details{{.lines = {{.sku = "MUG", .discount_minor = 25'00}}, .total = usd(0)}};
  test::scenario<order::contract> story(make_order(), "o");
  story.given({order::placed{"o", "ada", {{"MUG", "Mug", 2, usd(12'50)}}, usd(0), "o", start, start, "", details},
               order::paid{start}});
  const unit_list mug{{"MUG", 1}};
  story.by("ada")
      .when(order::cancel_lines{mug})
      .then({order::settled_without_money{{"order-refund-2", usd(0), mug, false, true}, start},
             order::goods_returned{"return-2", mug, start}});
  story.when(order::request_refund{})
      .then({order::refund_requested{"", "ada", start},
             order::settled_without_money{{"order-refund-4", std::nullopt, mug}, start},
             order::refunded{usd(0), "", start, true}, order::goods_returned{"return-4", mug, start}});
}

TEST_CASE("coupons: the checkout rejects an e-mail address that has used up its limit") {
  open_shop here;
  here.offer("ONCE", {.percent = 10, .uses_per_customer_max = 1});
  const auto order_as = [&](const std::string& guest) {
    here.fill(guest, {{"MUG", 1}});
    return here.check_out(guest, {.order_id = guest, .coupons = {{"ONCE"}}, .email_fingerprint = "f1"});
  };
  CHECK(order_as("guest-1") == "");
  CHECK(order_as("guest-2") == "coupon_used_up");
  CHECK(here.on_order("guest-1", order::request_cancellation{}, "guest-1") == "");
  CHECK(order_as("guest-2") == "");
  for (const std::string customer : {"guest-3", "person-1"}) {
    here.fill(customer, {{"MUG", 1}});
    CHECK(here.check_out(customer, {.order_id = customer, .coupons = {{"ONCE"}}}) == "coupon_unfit");
    CHECK(here.check_out(customer, {.order_id = customer}) == "");
  }
}

}  // namespace
}  // namespace bv::commerce::trade
