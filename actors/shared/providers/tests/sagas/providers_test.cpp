// covers: actors/shared/providers/domain.cpp actors/shared/providers/sagas/wallet.cpp actors/shared/providers/sagas/disputes.cpp
// covers: actors/shared/providers/sagas/reconciliation.cpp actors/shared/processor/calls.cpp
// covers: actors/shared/providers/sagas/refund_reports.cpp actors/shared/providers/views/failed_refunds.cpp
// covers: actors/shop/commerce/sagas/pay_out.cpp actors/shop/commerce/rules/orders/refund_reports.cpp
// covers: actors/shared/providers/views/waiting_refunds.cpp actors/shop/commerce/rules/refunds/wallet_repayments.cpp
// covers: actors/wallet/rules/withdrawals.cpp actors/wallet/views/time_zone.hpp
#include "actors/shared/processor/calls.hpp"
#include "actors/shared/processor/contracts/dispute.hpp"
#include "actors/shared/providers/contracts/differences.hpp"
#include "actors/shared/providers/contracts/errands.hpp"
#include "actors/shared/providers/contracts/failed_refunds.hpp"
#include "actors/shared/providers/contracts/movements.hpp"
#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/contracts/shop.hpp"
#include "actors/wallet/contracts/statement.hpp"
#include "actors/wallet/tests/sagas/hand_run_market.hpp"

namespace bv::providers {
bv::domain domain();

namespace {

using namespace std::chrono_literals;
using namespace commerce;
using processor::operation;
namespace dispute = processor::dispute;
namespace run = sagas::run;

struct shop : test::hand_run_market {
  shop() : hand_run_market({.approve_percent = 100}, {commerce::domain(), providers::domain()}) {
    tell<product::contract>(
        "p1", product::create{
                  .sku = "MUG", .name = "Mug", .category = "kitchen", .price = {25'00, "USD"}, .initial_stock = 500});
    open_wallet("ada", 40'00);
  }
  void rest() {
    for (int turn = 0; turn < 20; ++turn) advance(100ms);
  }
  void buy(const std::string& order_id, provider by, const std::string& who = "ada") {
    tell<cart::contract>(who, cart::add_item{.sku = "MUG", .quantity = 1});
    tell<cart::contract>(who, cart::checkout{.order_id = order_id, .pay_with = means{by}});
    rest();
  }
  /// As a saga of the shop does; tells how that has ended.
  run::status move(operation what, std::int64_t minor) {
    const auto asked = processor::ask_wallet(what, {"o-1", "ada", {minor, "USD"}});
    node->entities().ask(sagas::to_request(asked, entity_key::default_tenant, {}, {.source = runtime::origin::saga}),
                         [](const auto&) {});
    rest();
    return look<run::contract>(sagas::saga_id(asked.name, asked.id)).status;
  }
  differences::difference_page reconcile() {
    tell<reconciliation::contract>("r-1", reconciliation::begin{.settled_seconds = 0});
    rest();
    auto page = answer<differences::difference_page>(differences::list_differences{"r-1"});
    CHECK(page.status == reconciliation::status::done);
    return page;
  }
};

}  // namespace

TEST_CASE("wallet: it pays an order, and gets back a refund and then the rest") {
  shop here;
  here.buy("o-1", provider::wallet);
  CHECK(here.look<order::contract>("o-1").status == order::status::paid);
  CHECK(here.balance_of("ada") == 15'00);
  CHECK(here.balance_of("shop@USD") == 25'00);
  here.tell<payment::contract>("o-1", payment::make_refund{"r-1", common::money{5'00, "USD"}}, "clerk");
  here.rest();
  CHECK(here.balance_of("ada") == 20'00);
  here.tell<order::contract>("o-1", order::request_cancellation{}, "ada");
  here.rest();
  CHECK(here.look<order::contract>("o-1").status == order::status::cancelled);
  CHECK(here.balance_of("ada") == 40'00);
  CHECK(here.balance_of("shop@USD") == 0);
}

TEST_CASE("wallet: who has too little, or none, is told so and pays nothing") {
  shop here;
  here.buy("o-1", provider::wallet);
  here.buy("o-2", provider::wallet);
  here.buy("o-3", provider::wallet, "bob");
  CHECK(here.look<payment::contract>("o-2").reason == "insufficient_funds");
  CHECK(here.look<payment::contract>("o-3").reason == "wallet_unknown");
  CHECK(here.balance_of("ada") == 15'00);
  CHECK(here.held_of("ada") == 0);
}

TEST_CASE("wallet: a reversal leaves nothing held, before or after the authorization") {
  shop here;
  SUBCASE("after") {
    CHECK(here.move(operation::authorize, 25'00) == run::status::completed);
    CHECK(here.held_of("ada") == 25'00);
    CHECK(here.move(operation::reverse, 25'00) == run::status::completed);
  }
  SUBCASE("before") {
    CHECK(here.move(operation::reverse, 25'00) == run::status::completed);
    CHECK(here.move(operation::authorize, 25'00) != run::status::completed);
  }
  CHECK(here.held_of("ada") == 0);
}

TEST_CASE("wallet: a part is captured, and the rest is free again") {
  shop here;
  here.move(operation::authorize, 25'00);
  here.move(operation::capture, 10'00);
  CHECK(here.balance_of("ada") == 30'00);
  CHECK(here.held_of("ada") == 0);
}

TEST_CASE("wallet: a refund waits until the shop has the money, for a week if necessary") {
  shop here;
  here.buy("o-1", provider::wallet);
  here.open_wallet("bob", 0);
  here.tell<payments::account::contract>("shop@USD", payments::account::transfer{"t-1", "bob", {25'00, "USD"}},
                                         "client-shop");
  here.tell<payment::contract>("o-1", payment::make_refund{"r-1"}, "clerk");
  for (int hour = 0; hour < 7 * 24; ++hour) here.advance(1h);
  CHECK(here.balance_of("ada") == 15'00);
  here.tell<payments::account::contract>("bob", payments::account::transfer{"t-2", "shop@USD", {25'00, "USD"}});
  here.rest();
  here.advance(5min);
  here.rest();
  CHECK(here.balance_of("ada") == 40'00);
}

TEST_CASE("wallet: after a settlement, a refund is pending and listed until staff fund the shop's account") {
  shop here;
  here.buy("o-1", provider::wallet);
  here.tell<payments::account::contract>("shop@USD", payments::account::settle{"s-1"}, "client-shop");
  here.rest();
  SUBCASE("a refund") { here.tell<payment::contract>("o-1", payment::make_refund{"r-1"}, "clerk"); }
  SUBCASE("a cancellation") { here.tell<order::contract>("o-1", order::request_cancellation{}, "ada"); }
  here.rest();
  here.advance(72h);
  const auto status = [&] { return here.look<payment::contract>("o-1").refunds.front().status; };
  const auto waiting = [&] {
    return here.answer<movements::waiting_refund_page>(movements::list_waiting_refunds{}).items;
  };
  CHECK(status() == payment::refund_status::pending);
  REQUIRE(waiting().size() == 1);
  CHECK(waiting().front().cause == movements::waiting_cause::shop_account_too_low);
  CHECK(waiting().front().order_id == "o-1");

  here.open_wallet("clerk", 25'00);
  here.tell<payments::account::contract>("clerk", payments::account::transfer{"t-1", "shop@USD", {25'00, "USD"}});
  here.rest();
  here.advance(5min);
  here.rest();
  CHECK(here.balance_of("ada") == 40'00);
  CHECK(status() == payment::refund_status::paid);
  CHECK(waiting().empty());
}

TEST_CASE("top-up: a chargeback overdraws a wallet that has spent the money, and a win restores it") {
  shop here;
  here.open_wallet("bob", 0);
  here.tell<payments::intent::contract>("t-1", payments::intent::top_up{{50'00, "USD"}}, "bob");
  here.rest();
  here.buy("o-1", provider::wallet, "bob");
  here.tell<dispute::contract>("dp-1", dispute::open{.payment_id = "t-1", .amount = {50'00, "USD"}, .top_up = true});
  here.rest();
  CHECK(here.balance_of("bob") == -25'00);
  here.buy("o-2", provider::wallet, "bob");
  CHECK(here.look<payment::contract>("o-2").reason == "insufficient_funds");
  here.tell<dispute::contract>("dp-1", dispute::close{.payment_id = "t-1", .amount = {50'00, "USD"}, .top_up = true});
  here.rest();
  CHECK(here.balance_of("bob") == 25'00);
  CHECK(here.notes.empty());
}

TEST_CASE("wallet: an account's days are those of the shop's time zone") {
  shop here;
  const auto days = [&] {
    return here.answer<payments::statement::day_page>(payments::statement::daily_totals{"ada"});
  };
  const auto now = here.time.now();
  const auto next_utc_day = timestamp{now.ns - now.ns % duration(24h).count()} + 24h;
  here.advance(next_utc_day + 22h - now);
  here.buy("o-1", provider::wallet);
  here.advance(90min);
  here.tell<payment::contract>("o-1", payment::make_refund{"r-1"}, "clerk");
  here.rest();
  CHECK(days().items.front().day == next_utc_day);
  CHECK(days().items.front().sent == 25'00);
  here.tell<commerce::shop::contract>("main",
                                      commerce::shop::terms{.seller = {"Shop", "Street", "NG", "", "Africa/Lagos"}});
  CHECK(days().items.front().day == next_utc_day + 23h);
  CHECK(days().items.front().sent == 0);
  CHECK(days().items.front().received == 25'00);
}

TEST_CASE("wallet: a refund is paid once, wherever an outage of two months interrupts it") {
  shop here;
  here.buy("o-1", provider::wallet);
  bool interrupted = true;
  for (int turns = 1; interrupted; ++turns) {
    CAPTURE(turns);
    const auto id = "r-" + std::to_string(turns);
    const auto start = sagas::to_saga("wallet-repay", id, repayment{id, "ada", {1, "USD"}});
    here.node->entities().ask(
        sagas::to_request(start, entity_key::default_tenant, {}, {.source = runtime::origin::saga}),
        [](const auto&) {});
    for (int turn = 0; turn < turns && interrupted; ++turn) interrupted = here.actors.run_one().has_value();
    here.advance(std::chrono::days{60});
    here.rest();
    REQUIRE(here.look<run::contract>(sagas::saga_id("wallet-repay", id)).status == run::status::completed);
    REQUIRE(here.balance_of("ada") == 15'00 + turns);
  }
  CHECK(here.held_of("shop@USD") == 0);
}

TEST_CASE("wallet: a refund waits for the next day if the shop has reached its daily limit") {
  shop here;
  here.buy("o-1", provider::wallet);
  here.tell<payments::limits::contract>("merchant", payments::limits::rules{.per_day = 10'00}, "operator");
  for (const auto* id : {"r-1", "r-2"}) {
    here.tell<payment::contract>("o-1", payment::make_refund{id, common::money{8'00, "USD"}}, "clerk");
    here.rest();
  }
  CHECK(here.balance_of("ada") == 23'00);
  here.advance(24h);
  here.rest();
  CHECK(here.balance_of("ada") == 31'00);

  // Waiting would not help this amount, so its saga must park.
  const payments::account::put_on_hold too_large{"r-3", "ada", {11'00, "USD"}};
  const auto response = here.ask<payments::account::contract>("shop@USD", too_large, shop::as_saga);
  REQUIRE_FALSE(response.has_value());
  CHECK(response.error().code == "above_limit");
  CHECK(response.error().kind == error_kind::conflict);
}

TEST_CASE("dispute: its order stands still, and what is lost is refunded in both books") {
  shop here;
  here.buy("o-1", provider::card);
  here.tell<dispute::contract>("dp-1", dispute::open{"o-1", {10'00, "USD"}});
  here.rest();
  CHECK(here.look<order::contract>("o-1").disputes.size() == 1);
  here.tell<dispute::contract>("dp-1", dispute::close{"o-1", {10'00, "USD"}, {}, dispute::outcome::lost});
  here.rest();
  CHECK(here.look<order::contract>("o-1").disputes.empty());
  CHECK(here.look<payment::contract>("o-1").refunded == common::money{10'00, "USD"});
  CHECK(here.reconcile().items.empty());
}

TEST_CASE("dispute: after a late win a shipped order is paid again, and an unshipped one is refunded") {
  shop here;
  for (const auto* id : {"shipped", "unshipped"}) here.buy(id, provider::card);
  here.tell<order::contract>("shipped", order::ship{}, "clerk");
  for (const auto outcome : {dispute::outcome::lost, dispute::outcome::won})
    for (const auto* id : {"shipped", "unshipped"})
      here.tell<dispute::contract>(id, dispute::close{id, {25'00, "USD"}, {}, outcome});
  here.rest();
  CHECK(here.look<order::contract>("shipped").status == order::status::delivered);
  CHECK(here.look<order::contract>("shipped").refunded->minor == 0);
  CHECK(here.look<payment::contract>("shipped").status == payment::status::captured);
  CHECK(here.look<order::contract>("unshipped").status == order::status::refunded);
  CHECK(here.look<payment::contract>("unshipped").refunds.back().status == payment::refund_status::paid);
  CHECK(here.reconcile().items.empty());
}

TEST_CASE("refund: a failure that the provider reports is listed for staff until they retry it") {
  shop here;
  here.buy("o-1", provider::card);
  here.tell<payment::contract>("o-1", payment::make_refund{"r-1"}, "clerk");
  here.rest();
  const processor::refund_report report{"o-1", "r-1",          0,
                                        false, {25'00, "USD"}, {processor::refund_status::failed, "re_1", "declined"}};
  here.node->entities().ask(
      sagas::to_request(sagas::to_saga(std::string(processor::refund_report_saga), "re_1", report),
                        entity_key::default_tenant, {}, {.source = runtime::origin::node}),
      [](const auto&) {});
  here.rest();
  const auto listed = [&] {
    return here.answer<failed_refunds::failed_refund_page>(failed_refunds::list_failed_refunds{}).items;
  };
  REQUIRE(listed().size() == 1);
  CHECK(listed().front().failure == "declined");
  here.tell<payment::contract>("o-1", payment::retry_refund{"r-1"}, "clerk");
  here.rest();
  CHECK(listed().empty());
  CHECK(here.look<payment::contract>("o-1").refunds.front().status == payment::refund_status::paid);
}

TEST_CASE("refund: a pending one ends without a webhook") {
  shop here;
  here.buy("o-1", provider::card);
  here.tell<payment::contract>("o-1", payment::make_refund{"r-1"}, "clerk");
  here.rest();
  // The mock pays at once, so the refund has to fail and be replaced by a pending one from the dashboard.
  for (const auto& report :
       {payment::report_refund{"r-1", 0, false, "re_1", {25'00, "USD"}, payment::refund_status::failed},
        payment::report_refund{"", 0, false, "re_2", {25'00, "USD"}, payment::refund_status::pending}})
    here.tell<payment::contract>("o-1", report, shop::as_saga);
  here.rest();
  CHECK(here.look<payment::contract>("o-1").refunds.front().status == payment::refund_status::pending);
  here.advance(6h);
  here.rest();
  CHECK(here.look<payment::contract>("o-1").refunds.front().status == payment::refund_status::paid);
}

TEST_CASE("reconciliation: it reads all pages of the mock, and finds the payment that it has never seen") {
  shop here;
  for (int number = 0; number < 101; ++number) here.buy("o-" + std::to_string(number), provider::card);
  here.tell<payment::contract>("lost", payment::request{"lost", "ada", {1'00, "USD"}}, shop::as_saga);
  here.tell<payment::contract>("lost", payment::authorize{"A-1"}, shop::as_saga);
  here.tell<payment::contract>("lost", payment::capture{}, shop::as_saga);
  const auto page = here.reconcile();
  CHECK(here.look<reconciliation::contract>("r-1").pages == 3);  // two of orders, one of top-ups
  REQUIRE(page.items.size() == 1);
  CHECK(page.items.front().payment_id == "lost");
  CHECK(page.items.front().kind == differences::kind::missing_there);
}

}  // namespace bv::providers
