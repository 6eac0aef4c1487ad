// covers: actors/shop/commerce/rules/orders/replacements.cpp actors/shop/commerce/rules/payments/charges.cpp
// covers: actors/shop/commerce/views/book_csv.hpp
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/tests/trade/open_shop.hpp"

namespace bv::commerce::trade {
namespace {

/// A at 19 % and B at 7 %, each for 100.00.
struct two_rate_shop : open_shop {
  explicit two_rate_shop(const shop::terms& terms = german_terms()) : open_shop(terms) {
    sell("A", 100'00, "First", {});
    sell("B", 100'00, "Second", {.tax_class = "books"});
  }
  void exchange(const std::string& id, const order::unit_list& lines, const order::unit_list& replacements) {
    REQUIRE(on_order("o", order::ask_return{id, lines, replacements}, "ada") == "");
    REQUIRE(on_order("o", order::receive_return{.return_id = id, .restock = true}) == "");
    REQUIRE(on_order("o", order::send_parcel{.return_id = id}) == "");
  }
  desk::figures product_figures(const std::string& sku) {
    const auto rows = answer<desk::report>(desk::sales_report{.by = desk::grouping::product}).rows;
    const auto found = std::ranges::find(rows, sku, &desk::figures::key);
    REQUIRE(found != rows.end());
    return *found;
  }
};

TEST_CASE("reduction: 5.00 on an unshipped line keeps the goods in the order") {
  two_rate_shop here;
  here.buy("o", {{"A", 1}});
  CHECK(here.on_order("o", order::accept_refund{.lines = {{{"A", 1}}}, .amount = usd(5'00)}) == "");
  CHECK(here.available("A") == 19);
  CHECK(here.answer<desk::picking>(desk::picking_list{}).picks.at(0).quantity == 1);
  CHECK(here.on_order("o", order::send_parcel{}) == "");
  CHECK(here.on_order("o", order::ask_return{"r", {{"A", 1}}}, "ada") == "");
  CHECK(here.on_order("o", order::receive_return{"r"}) == "");
  CHECK(here.order("o").refunds.back().amount == usd(95'00));
}

TEST_CASE("reduction: the request can state whether the units are kept") {
  using enum order::units_after_refund;
  two_rate_shop here;
  here.buy("o", {{"A", 2}, {"B", 1}});
  const order::unit_list unit{{"A", 1}};
  CHECK(here.on_order("o", order::accept_refund{.lines = unit, .units = kept}) == "refund_unclear");
  CHECK(here.on_order("o", order::accept_refund{.lines = unit, .amount = usd(100'01), .units = kept}) ==
        "refund_above_total");
  CHECK(here.on_order("o", order::accept_refund{.lines = unit, .amount = usd(100'00), .units = kept}) == "");
  CHECK(here.available("A") == 18);
  CHECK(here.on_order("o", order::accept_refund{.lines = unit, .amount = usd(5'00), .units = given_up}) == "");
  CHECK(here.available("A") == 19);
}

TEST_CASE("reduction: a returned line is refunded what remains of it, at its own tax rate") {
  two_rate_shop here;
  here.buy("o", {{"A", 1}, {"B", 1}});
  CHECK(here.on_order("o", order::ship{}) == "");
  CHECK(here.on_order("o", order::accept_refund{.amount = usd(80'00)}) == "");
  CHECK(here.on_order("o", order::ask_return{"r", {{"A", 1}}}, "ada") == "");
  CHECK(here.on_order("o", order::receive_return{"r"}) == "");
  CHECK(here.order("o").refunds.back().parts == std::vector<order::refund_part>{{"A", 60'00, 9'58}});
  CHECK(here.on_order("o", order::accept_refund{.lines = {{{"B", 1}}}}) == "");
  CHECK(here.refunded("o") == 200'00);
}

TEST_CASE("exchange: a replacement with another tax rate is rejected") {
  two_rate_shop here;
  here.buy("o", {{"B", 1}});
  CHECK(here.on_order("o", order::ship{}) == "");
  CHECK(here.on_order("o", order::ask_return{"r", {{"B", 1}}, order::unit_list{{"A", 1}}}, "ada") ==
        "exchange_unequal");
}

TEST_CASE("exchange: a replacement is reported, and can be exchanged, returned and restocked") {
  two_rate_shop here;
  here.sell("SHIRT-XL", 29'90, "Clothes", {});
  here.buy("o", {{"SHIRT-M", 2}, {"A", 2}});
  CHECK(here.on_order("o", order::ship{}) == "");
  here.exchange("first", {{"SHIRT-M", 2}}, {{"SHIRT-L", 2}});
  here.exchange("second", {{"SHIRT-L", 1}}, {{"SHIRT-XL", 1}});
  CHECK(here.product_figures("SHIRT-M").net_units == 0);
  CHECK(here.product_figures("SHIRT-L").net_units == 1);
  CHECK(here.on_order("o", order::ask_return{"third", {{"SHIRT-XL", 1}}}, "ada") == "");
  CHECK(here.on_order("o", order::receive_return{.return_id = "third", .restock = true}) == "");
  CHECK(here.refunded("o") == 29'90);
  CHECK(here.available("SHIRT-XL") == 20);
  CHECK(here.available("SHIRT-L") == 19);
  CHECK(here.on_order("o", order::ask_return{"fourth", {{"SHIRT-XL", 1}}}, "ada") == "units_unknown");
}

TEST_CASE("exchange: replacements that stand for one unit together are returned together") {
  two_rate_shop here;
  here.sell("HALF", 50'00, "First", {});
  here.buy("o", {{"A", 1}});
  CHECK(here.on_order("o", order::ship{}) == "");
  here.exchange("first", {{"A", 1}}, {{"HALF", 2}});
  CHECK(here.on_order("o", order::accept_refund{.lines = {{{"HALF", 1}}}}) == "units_unknown");
  CHECK(here.on_order("o", order::accept_refund{.lines = {{{"HALF", 2}}}}) == "");
  CHECK(here.refunded("o") == 100'00);
}

TEST_CASE("exchange: a full refund withdraws and restocks a replacement that has not shipped") {
  open_shop here;
  here.buy("o", {{"SHIRT-M", 1}});
  CHECK(here.on_order("o", order::ship{}) == "");
  CHECK(here.on_order("o", order::ask_return{"r", {{"SHIRT-M", 1}}, order::unit_list{{"SHIRT-L", 1}}}, "ada") == "");
  CHECK(here.on_order("o", order::receive_return{"r"}) == "");
  CHECK(here.available("SHIRT-L") == 19);
  CHECK(here.on_order("o", order::accept_refund{.everything = true}) == "");
  CHECK(here.available("SHIRT-L") == 20);
  CHECK(here.on_order("o", order::send_parcel{.return_id = "r"}) == "return_conflict");
  CHECK(here.on_order("o", order::take_back{{{"SHIRT-L", 1}}}) == "units_unknown");
}

TEST_CASE("reports: cancelled units count as returned, and not as sold") {
  two_rate_shop here;
  here.buy("o", {{"A", 8}});
  const desk::running_out soon{.past_days = 1, .within_days = 365};
  CHECK(here.answer<desk::shortages>(soon).items.at(0).sold == 8);
  CHECK(here.on_order("o", order::request_cancellation{}, "ada") == "");
  const auto figures = here.product_figures("A");
  CHECK(std::tuple(figures.units, figures.returned_units, figures.net_units) == std::tuple(8, 8, 0));
  CHECK(here.answer<desk::shortages>(soon).items.empty());
}

TEST_CASE("tax: tax-free goods are untaxed everywhere, and other classes warn where a standard rate applies") {
  auto terms = german_terms();
  terms.tax_included = false;
  terms.shipping.clear();
  terms.tax_rates.insert(terms.tax_rates.end(),
                         {{.country = "US", .region = "CA", .name = "Tax", .percent = "7.25"},
                          {.country = "US", .tax_class = "tax-free", .name = "Tax", .percent = "0"},
                          {.country = "FR", .name = "TVA", .percent = "20"}});
  two_rate_shop here(terms);
  here.sell("FREE", 100'00, "Free", {.tax_class = "tax-free"});
  const address fresno{
      .name = "Ada", .line1 = "1 Elm St", .city = "Fresno", .region = "CA", .postal_code = "93650", .country = "US"};
  CHECK(here.buy("o", {{"FREE", 1}}, {.ship_to = fresno}).total == usd(100'00));
  CHECK(here.buy("p", {{"FREE", 1}}).total == usd(100'00));
  const auto warnings = here.answer<desk::tax_warnings>(desk::check_tax_settings{}).warnings;
  REQUIRE(warnings.size() == 2);
  CHECK(warnings[0].starts_with("The tax class 'books' has no rate for US-CA (7.25 %)"));
  CHECK(warnings[1].starts_with("The tax class 'books' has no rate for FR (20 %)"));
}

TEST_CASE("shipping: products that need none take no address, no charge and no weight") {
  open_shop here;
  here.sell("EBOOK", 12'00, "Books", {.weight = product::weight{900}, .shipping = product::shipping{false}});
  here.fill("ada", {{"EBOOK", 1}});
  CHECK(here.refusal<cart::contract>("ada", cart::checkout{.order_id = "o"}, "ada") == "");
  CHECK(here.order("o").total == usd(12'00));
  CHECK(here.buy("p", {{"EBOOK", 1}}).total == usd(12'00));
  here.fill("ada", {{"MUG", 1}, {"EBOOK", 1}});
  CHECK(here.refusal<cart::contract>("ada", cart::checkout{.order_id = "q"}, "ada") == "address_missing");
  CHECK(here.buy("q", {}).particulars->bill.shipping->method == "letter");
  CHECK(here.on_order("q", order::cancel_lines{{{"MUG", 1}}}, "ada") == "");
  CHECK(here.refunded("q") == 12'50 + 1'80);
  here.sell("PAPER", 12'00, "Books", {});
  CHECK(here.on_order("o", order::ship{}) == "");
  CHECK(here.on_order("o", order::ask_return{"r", {{"EBOOK", 1}}, order::unit_list{{"PAPER", 1}}}, "ada") ==
        "exchange_unequal");
}

TEST_CASE("charge: its ID, method and amount are checked") {
  open_shop here;
  const payment::charge card{usd(25'00)};
  CHECK(here.refusal<payment::contract>("order-1", card, "ada") == "id_reserved");
  CHECK(here.refusal<payment::contract>("charge@1", payment::charge{usd(25'00), means{.hosted = true}}, "ada") ==
        "payment_method_unavailable");
  CHECK(here.refusal<payment::contract>("charge@1", payment::charge{usd(1)}, "ada") == "order_below_minimum");
  CHECK(here.refusal<payment::contract>("charge@1", card, "ada") == "");
  CHECK(here.refusal<payment::contract>("charge@1", card, "ada") == "");
  CHECK(here.refusal<payment::contract>("charge@1", card, "bob") == "payment_exists");
  CHECK(here.look<payment::contract>("charge@1").status == payment::status::captured);
  CHECK(here.notes.empty());
}

}  // namespace
}  // namespace bv::commerce::trade
