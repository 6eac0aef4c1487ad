// covers: actors/shop/commerce/rules/orders/decisions.cpp actors/shop/commerce/rules/orders/evolve.cpp actors/shop/commerce/rules/orders/parcels.cpp actors/shop/commerce/rules/orders/returns.cpp actors/shop/commerce/rules/orders/number.hpp actors/shop/commerce/sagas/exchange.cpp
#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/tests/trade/open_shop.hpp"
#include "runtime/random.hpp"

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
  const auto list = here.answer<desk::picking>(desk::picking_list{});
  CHECK(list.packets.at(0).return_id == "r");
  CHECK(list.picks == std::vector<desk::pick>{{"SHIRT-L", "SHIRT-L", 1}});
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

order::command any_wish(runtime::random_source& dice) {
  const auto one_in = [&](std::uint64_t many) { return dice.next() % many == 0; };
  const units some{{one_in(2) ? "SHIRT-M" : "MUG", one_in(3) ? 2u : 1u}};
  const auto id = std::to_string(dice.next() % 3);
  const std::vector<order::command> all{order::send_parcel{some},
                                        order::send_parcel{some},
                                        order::send_parcel{.return_id = id},
                                        order::cancel_lines{some},
                                        order::ask_return{id, some},
                                        order::ask_return{id, {{"SHIRT-M", 1}}, units{{"SHIRT-L", 1}}},
                                        order::receive_return{.return_id = id, .restock = one_in(2)},
                                        order::receive_return{id, some, true},
                                        order::decline_return{id, "no"},
                                        order::take_back{some},
                                        order::accept_refund{.lines = some, .restock = one_in(2)},
                                        order::accept_refund{.amount = usd(7'77)},
                                        order::accept_refund{.everything = one_in(3), .restock = one_in(2)}};
  return all[dice.next() % all.size()];
}

TEST_CASE(
    "returns: whatever is done in whatever order, no unit is both to be sent and on the shelf, and the report has what "
    "is kept") {
  open_shop here;
  here.offer("TEN", {.percent = 10});
  for (const auto* sku : {"MUG", "SHIRT-M", "SHIRT-L"}) here.tell<inventory::contract>(sku, inventory::receive{980});
  std::map<std::string, std::int64_t> gone;
  std::int64_t kept = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    runtime::random_source dice(seed);
    const auto id = std::to_string(seed);
    auto now = here.buy(id, {{"MUG", 3}, {"SHIRT-M", 3}}, with_coupons({"TEN"}));
    for (int step = 0; step < 25; ++step) {
      here.on_order(id, any_wish(dice));
      now = here.order(id);
      REQUIRE(now.request == order::request::none);
      REQUIRE(order::less(order::in_the_house(now), order::rest_of(now, now.restocked)).empty());
    }
    for (const auto& one : order::rest_of(now, now.restocked)) gone[one.sku] += one.quantity;
    for (const auto& one : now.returns)
      gone["SHIRT-L"] += one.status == return_status::to_send || one.status == return_status::exchanged;
    kept += now.total.minor - here.refunded(id);
  }
  CHECK(gone["SHIRT-L"] > 0);
  for (const auto& [sku, count] : gone) CHECK(here.available(sku) == 1000 - count);
  CHECK(here.answer<desk::report>(desk::sales_report{desk::grouping::product}).totals.at(0).net_minor == kept);
  CHECK(here.notes.empty());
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
