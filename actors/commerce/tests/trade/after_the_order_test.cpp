// covers: actors/commerce/rules/orders/decisions.cpp actors/commerce/rules/orders/evolve.cpp actors/commerce/rules/orders/parcels.cpp actors/commerce/rules/orders/returns.cpp actors/commerce/rules/orders/number.hpp actors/commerce/sagas/exchange.cpp
#include "actors/commerce/tests/trade/open_shop.hpp"

namespace bv::commerce::trade {
namespace {

using namespace std::chrono_literals;

using order::return_status;
using units = keyed_list<order::units, &order::units::sku>;

TEST_CASE("parcels: an order is paid until the last has left, and no unit leaves twice") {
  open_shop here;
  here.buy("o", {{"MUG", 3}, {"BOOK", 1}});
  CHECK(here.on_order("o", order::send_parcel{units{{"MUG", 2}}, "DHL", "T-1"}) == "");
  CHECK(here.order("o").status == order::status::paid);
  CHECK(here.on_order("o", order::send_parcel{units{{"MUG", 2}}}) == "units_unknown");
  CHECK(here.on_order("o", order::request_cancellation{}, "ada") == "order_transition");
  CHECK(here.on_order("o", order::take_back{{{"BOOK", 1}}}) == "units_unknown");
  CHECK(here.on_order("o", order::ship{"T-2"}) == "");
  const auto sent = here.order("o");
  CHECK(sent.status == order::status::shipped);
  CHECK(sent.parcels.back().lines == units{{"MUG", 1}, {"BOOK", 1}});
  CHECK(sent.tracking_code == "T-2");
}

TEST_CASE(
    "parcels: cancelled lines are refunded at what was paid; the last of them ships the order, or refunds its "
    "shipping") {
  open_shop here;
  here.offer("TEN", {.percent = 10});
  here.buy("o", {{"MUG", 2}, {"BOOK", 1}}, with_coupons({"TEN"}));
  CHECK(here.on_order("o", order::send_parcel{units{{"MUG", 1}, {"BOOK", 1}}}) == "");
  CHECK(here.on_order("o", order::cancel_lines{{{"BOOK", 1}}}, "ada") == "units_unknown");
  CHECK(here.on_order("o", order::cancel_lines{{{"MUG", 1}}}, "ada") == "");
  CHECK(here.refunded("o") == 11'25);
  CHECK(here.order("o").status == order::status::shipped);
  CHECK(here.available("MUG") == 19);

  const auto total = here.buy("p", {{"SHIRT-M", 2}}).total.minor;
  CHECK(here.on_order("p", order::cancel_lines{{{"SHIRT-M", 1}}}) == "");
  CHECK(here.on_order("p", order::cancel_lines{{{"SHIRT-M", 1}}}) == "");
  CHECK(here.refunded("p") == total);
  CHECK(here.available("SHIRT-M") == 20);
}

TEST_CASE("parcels: with the last cent only what has not left is on the shelf again") {
  open_shop here;
  here.buy("o", {{"MUG", 3}});
  CHECK(here.on_order("o", order::send_parcel{units{{"MUG", 1}}}) == "");
  CHECK(here.on_order("o", order::accept_refund{.everything = true}) == "");
  CHECK(here.order("o").status == order::status::refunded);
  CHECK(here.available("MUG") == 19);
}

TEST_CASE("returns: the customer asks, staff receive what has come, and that is refunded once") {
  open_shop here;
  here.buy("o", {{"MUG", 3}});
  CHECK(here.on_order("o", order::ask_return{"r", {{"MUG", 2}}}, "ada") == "order_transition");
  CHECK(here.on_order("o", order::ship{}) == "");
  CHECK(here.on_order("o", order::ask_return{"r", {{"MUG", 2}}}, "ada") == "");
  CHECK(here.on_order("o", order::ask_return{"s", {{"MUG", 2}}}, "ada") == "units_unknown");
  CHECK(here.on_order("o", order::receive_return{"r"}, "ada") == "order_yours");
  CHECK(here.on_order("o", order::receive_return{"r", units{{"MUG", 1}}, true}) == "");
  CHECK(here.on_order("o", order::receive_return{"r"}) == "return_conflict");
  CHECK(here.refunded("o") == 12'50);
  CHECK(here.available("MUG") == 18);
  CHECK(here.on_order("o", order::ask_return{"s", {{"MUG", 2}}}, "ada") == "");
  CHECK(here.on_order("o", order::decline_return{"s", "used"}) == "");
  CHECK(here.on_order("o", order::deliver{}) == "");
  here.advance(30 * 24h);
  CHECK(here.on_order("o", order::ask_return{"t", {{"MUG", 2}}}, "ada") == "return_too_late");
}

TEST_CASE("returns: what cost nothing comes back without a refund") {
  open_shop here;
  here.offer("GIFT", {.percent = 100, .skus = {"BOOK"}});
  here.buy("o", {{"MUG", 1}, {"BOOK", 1}}, with_coupons({"GIFT"}));
  CHECK(here.on_order("o", order::cancel_lines{{{"BOOK", 1}}}) == "");
  CHECK(here.order("o").refunds.empty());
  CHECK(here.available("BOOK") == 20);
}

TEST_CASE("returns: an exchange takes other goods from the shelf and no money; if they are gone, staff refund") {
  open_shop here;
  here.buy("o", {{"SHIRT-M", 2}});
  CHECK(here.on_order("o", order::ship{}) == "");
  const auto exchange = [&](const std::string& id, const std::string& sku) {
    return here.on_order("o", order::ask_return{id, {{"SHIRT-M", 1}}, units{{sku, 1}}}, "ada");
  };
  CHECK(exchange("r", "MUG") == "exchange_unequal");
  CHECK(exchange("r", "SHIRT-L") == "");
  CHECK(here.on_order("o", order::send_parcel{.return_id = "r"}) == "return_conflict");
  CHECK(here.on_order("o", order::receive_return{.return_id = "r", .restock = true}) == "");
  CHECK(here.answer<desk::picking>(desk::picking_list{}).packets.at(0).return_id == "r");
  CHECK(here.on_order("o", order::send_parcel{.return_id = "r"}) == "");
  CHECK(here.order("o").returns.front().status == return_status::exchanged);
  CHECK(here.available("SHIRT-L") == 19);
  CHECK(here.refunded("o") == 0);

  here.tell<inventory::contract>("SHIRT-L", inventory::adjust{-19, "moths"});
  CHECK(exchange("s", "SHIRT-L") == "");
  CHECK(here.on_order("o", order::receive_return{.return_id = "s", .restock = true}) == "");
  CHECK(here.order("o").returns.back().status == return_status::unavailable);
  CHECK(here.on_order("o", order::receive_return{.return_id = "s", .restock = true}) == "");
  CHECK(here.refunded("o") == 29'90);
  CHECK(here.available("SHIRT-M") == 20);
  CHECK(exchange("t", "SHIRT-L") == "units_unknown");
}

TEST_CASE("disputes: while one is open nothing leaves and nothing goes back") {
  open_shop here;
  here.buy("o", {{"MUG", 2}});
  CHECK(here.on_order("o", order::note_dispute{"d", true}, "") == "");
  CHECK(here.on_order("o", order::ship{}) == "order_disputed");
  CHECK(here.on_order("o", order::cancel_lines{{{"MUG", 1}}}) == "order_disputed");
  CHECK(here.on_order("o", order::request_cancellation{}, "ada") == "order_disputed");
  CHECK(here.answer<desk::picking>(desk::picking_list{}).packets.empty());
  CHECK(here.on_order("o", order::note_dispute{"d", false}, "") == "");
  CHECK(here.on_order("o", order::ship{}) == "");
}

}  // namespace
}  // namespace bv::commerce::trade
