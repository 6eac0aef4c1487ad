// covers: actors/shop/commerce/rules/cart_checkout.cpp actors/shop/commerce/rules/pricing/bills.cpp actors/shop/commerce/rules/pricing/discounts.cpp actors/shop/commerce/rules/pricing/goods.cpp actors/shop/commerce/views/offers.cpp runtime/common/rows.hpp
#include "actors/shop/commerce/contracts/offers.hpp"
#include "actors/shop/commerce/tests/trade/open_shop.hpp"

namespace bv::commerce::trade {
namespace {

using namespace std::chrono_literals;

std::vector<quote> quotes(open_shop& here, destination to, std::vector<std::string> coupons = {}) {
  here.tell<cart::contract>("ada", cart::ask_quote{std::move(to), std::move(coupons)});
  return here.look<cart::contract>("ada").quotes;
}

TEST_CASE("prices: a quote has a bill for each way that fits place, weight and worth, the cheapest first") {
  open_shop here;
  here.fill("ada", {{"MUG", 1}, {"BOOK", 1}});
  auto ways = quotes(here, {"DE"});
  REQUIRE(ways.size() == 2);
  CHECK(ways[0].bill.shipping->method == "letter");
  CHECK(ways[1].bill.total == usd(12'50 + 10'70 + 4'90));
  CHECK(ways[1].bill.taxes == std::vector<tax_sum>{{"VAT", "19", 14'62, 2'78}, {"VAT", "7", 10'00, 70}});
  CHECK(quotes(here, {"DE", "", "27498"})[0].bill.taxes == std::vector<tax_sum>{{"VAT", "0", 25'00, 0}});
  CHECK(quotes(here, {"CH"})[0].bill.taxes.empty());
  CHECK(here.refusal<cart::contract>("ada", cart::ask_quote{destination{"JP"}}) == "not_shipped_there");

  here.fill("ada", {{"MUG", 7}});
  CHECK(here.look<cart::contract>("ada").quotes.empty());
  ways = quotes(here, {"DE"});
  REQUIRE(ways.size() == 1);
  CHECK(ways[0].bill.shipping->total_minor == 0);
}

TEST_CASE("prices: taxes come on top where the shop says so, rounded by line or once") {
  for (const auto& [how, tax] : {std::pair(rounding::line, 1'11 + 2'65 + 2'65), {rounding::total, 6'42}}) {
    open_shop here(
        {.seller = {"Shop", "Here", "US"}, .rounding = how, .tax_rates = {{"us", "ny", "", "", "Sales tax", "8.875"}}});
    const address new_york{.name = "Ada",
                           .line1 = "1 Broadway",
                           .city = "New York",
                           .region = "NY",
                           .postal_code = "10004",
                           .country = "US"};
    CHECK(here.buy("o", {{"MUG", 1}, {"SHIRT-L", 1}, {"SHIRT-M", 1}}, {.ship_to = new_york}).total == usd(72'30 + tax));
  }
}

TEST_CASE("prices: free units go first, then percent, then amounts, and what is for some goods touches no others") {
  open_shop here;
  here.offer("AMOUNT", {.kind = promotion::kind::amount, .amount = usd(3'00), .combines = true});
  here.offer("MUGS", {.percent = 10, .categories = {"kitchen"}, .combines = true});
  here.offer("Three", {.kind = promotion::kind::take_and_pay, .take = 3, .pay = 2, .combines = true});
  here.offer("SHIP",
             {.kind = promotion::kind::free_shipping, .minimum = usd(30'00), .automatic = true, .combines = true});
  const auto made = here.buy("o", {{"MUG", 2}, {"BOOK", 1}}, with_coupons({"amount", " mugs", "THREE", "three"}));
  CHECK(made.particulars->bill.discounts ==
        std::vector<discount>{
            {"Three", "Three", 10'70}, {"MUGS", "MUGS", 2'50}, {"AMOUNT", "AMOUNT", 3'00}, {"SHIP", "SHIP", 4'90}});
  CHECK(made.total == usd(19'50));
  CHECK(here.buy("small", {{"MUG", 1}}, with_coupons({})).total == usd(12'50 + 4'90));
}

TEST_CASE("prices: of promotions that stand alone the best holds, unless a coupon is asked for") {
  open_shop here;
  here.offer("A", {.percent = 5, .automatic = true});
  here.offer("B", {.percent = 20, .automatic = true});
  here.offer("C", {.percent = 10, .automatic = true, .combines = true});
  here.offer("D", {.percent = 2});
  CHECK(here.buy("1", {{"MUG", 2}}, with_coupons({})).total == usd(20'00 + 4'90));
  CHECK(here.buy("2", {{"MUG", 2}}, with_coupons({"D"})).total == usd(24'50 + 4'90));
  here.tell<promotion::contract>("B", promotion::withdraw{});
  CHECK(here.buy("3", {{"MUG", 2}}, with_coupons({})).total == usd(22'50 + 4'90));
  CHECK(here.answer<offers::promotion_page>(offers::list_promotions{}).items.size() == 4);
}

TEST_CASE("prices: a checkout says why a coupon or an address does not do") {
  open_shop here;
  here.offer("ALONE", {.percent = 10});
  here.offer("BIG", {.percent = 10, .minimum = usd(500'00), .combines = true});
  here.offer("SOON", {.percent = 10, .from = here.time.now() + 1h});
  here.fill("ada", {{"MUG", 9}});
  const auto told = [&](std::vector<std::string> codes) {
    auto wish = with_coupons(std::move(codes));
    wish.order_id = "o";
    return here.check_out("ada", wish);
  };
  CHECK(told({"NONE"}) == "coupon_unknown");
  CHECK(told({"SOON"}) == "coupon_unknown");
  CHECK(told({"BIG"}) == "coupon_unfit");
  CHECK(told({"ALONE", "BIG"}) == "coupons_clash");
  CHECK(here.refusal<promotion::contract>("alone", promotion::offer{.name = "x", .percent = 1}) == "code_taken");
  CHECK(here.refusal<cart::contract>("ada", cart::checkout{"o"}) == "address_missing");
  CHECK(here.check_out("ada", {.order_id = "o", .shipping = "letter"}) == "not_shipped_there");
  CHECK(here.check_out("ada", {.order_id = "o", .expected_total = usd(1)}) == "price_changed");
  here.advance(1h);
  CHECK(told({"SOON"}) == "");
}

TEST_CASE("prices: a quote holds for as long as a reservation, and after that no other total is taken unseen") {
  for (const auto later : {4min, 6min}) {
    open_shop here;
    here.offer("TEN", {.percent = 10});
    here.fill("ada", {{"MUG", 2}});
    const auto promised = quotes(here, {"DE", "", "10115"}, {"TEN"}).front().bill;
    here.offer("TEN", {.percent = 1});
    here.advance(later);
    CHECK(here.check_out("ada", {.order_id = "o"}) == (later == 4min ? "" : "price_changed"));
    if (later == 4min) CHECK(here.order("o").particulars->bill == promised);
  }
}

TEST_CASE("prices: a coupon's use is counted by the checkout, and is free again if the order comes to nothing") {
  open_shop here;
  here.offer("ONCE", {.percent = 10, .uses_per_customer_max = 1});
  const auto used = [&] { return here.look<promotion::contract>("ONCE").used; };
  here.fill("ada", {{"MUG", 1}});
  CHECK(here.check_out("ada", {.order_id = "o~decline", .coupons = {{"ONCE"}}}) == "");
  CHECK(used() == 0);
  here.buy("o", {}, with_coupons({"ONCE"}));
  CHECK(used() == 1);
  here.fill("ada", {{"MUG", 1}});
  CHECK(here.check_out("ada", {.order_id = "p", .coupons = {{"ONCE"}}}) == "coupon_used_up");
  CHECK(here.on_order("o", order::request_cancellation{}, "ada") == "");
  CHECK(used() == 0);
}

TEST_CASE("prices: coupon and quota are free again if all is refunded before anything has left, and only then") {
  open_shop here;
  here.offer("FEW", {.percent = 10, .combines = true, .uses_max = 9});
  here.tell<sale::contract>("few", sale::plan{"MUG", usd(10'00), {}, here.time.now() + 1h, 9});
  const auto buy = [&](const std::string& id) {
    here.tell<sale::contract>("few", sale::claim{2}, "ada");
    here.buy(id, {{"MUG", 2}}, with_coupons({"FEW"}));
  };
  const auto taken = [&] {
    return std::vector{here.look<promotion::contract>("FEW").used, here.look<sale::contract>("few").sold};
  };
  buy("by-lines");
  CHECK(here.on_order("by-lines", order::cancel_lines{{{"MUG", 1}}}, "ada") == "");
  CHECK(taken() == std::vector{1u, 2u});
  CHECK(here.on_order("by-lines", order::cancel_lines{{{"MUG", 1}}}, "ada") == "");
  CHECK(taken() == std::vector{0u, 0u});

  buy("by-refund");
  CHECK(here.on_order("by-refund", order::request_refund{}, "ada") == "");
  CHECK(taken() == std::vector{0u, 0u});

  buy("sent");
  CHECK(here.on_order("sent", order::ship{}) == "");
  CHECK(here.on_order("sent", order::accept_refund{.everything = true, .restock = true}) == "");
  CHECK(here.order("sent").status == order::status::refunded);
  CHECK(taken() == std::vector{1u, 2u});
}

TEST_CASE("prices: a sale is public, so a draft has none") {
  open_shop here;
  const auto noon = here.time.now() + 1h;
  here.sell("DRAFT", 9'00, "New", {.publication = {{.draft = true}}});
  here.sell("SOON", 9'00, "New", {.publication = {{.from = noon}}});
  CHECK(here.refusal<sale::contract>("a", sale::plan{"DRAFT", usd(5'00), noon, noon + 1h}) == "product_unknown");
  CHECK(here.refusal<sale::contract>("b", sale::plan{"SOON", usd(5'00), noon, noon + 1h}) == "");
}

TEST_CASE("prices: a sale's price holds from its first moment to its last, and a claim beyond that") {
  open_shop here;
  const auto noon = here.time.now() + 1h;
  here.tell<sale::contract>("open", sale::plan{"MUG", usd(10'00), noon, noon + 1h});
  here.tell<sale::contract>("few", sale::plan{"SHIRT-M", usd(15'00), noon, noon + 1h, 2, 1});
  CHECK(here.refusal<sale::contract>("twice", sale::plan{"MUG", usd(9'00), noon + 59min, noon + 2h}) ==
        "sales_overlap");
  CHECK(here.refusal<sale::contract>("many", sale::plan{"BOOK", usd(9'00), noon, noon + 2h, 21}) ==
        "quota_above_stock");
  CHECK(here.answer<offers::sale_page>(offers::list_sales{}).items.size() == 2);
  const auto price = [&](const std::string& who) {
    here.fill(who, {{"MUG", 1}});
    return here.look<cart::contract>(who).total->minor;
  };
  const auto ticker = [&] { return *here.look<sale_ticker::contract>("few").sale; };
  here.advance(noon - here.time.now() - 1ns);
  CHECK(price("early") == 12'50);
  CHECK(price("in-time") == 10'00);
  CHECK(here.refusal<cart::contract>("ada", cart::add_item{"SHIRT-M", 1}) == "claim_needed");
  CHECK(ticker().phase == sale_ticker::phase::running);
  here.advance(58min);
  here.tell<sale::contract>("few", sale::claim{1}, "ada");
  here.settle();
  CHECK(ticker().left == 1);
  here.advance(3min);
  CHECK(ticker().phase == sale_ticker::phase::over);
  CHECK(price("late") == 12'50);
  CHECK(here.buy("o", {{"SHIRT-M", 1}}, with_coupons({})).total == usd(15'00 + 4'90));
  CHECK(here.look<sale::contract>("few").sold == 1);
}

}  // namespace
}  // namespace bv::commerce::trade
