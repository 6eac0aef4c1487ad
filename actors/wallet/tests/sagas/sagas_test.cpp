// covers: actors/wallet/sagas/merchants.cpp
// covers: actors/wallet/sagas/pay.cpp
// covers: actors/wallet/sagas/reactions.cpp
// covers: actors/wallet/sagas/top_up.cpp
#include "actors/wallet/sagas/payments_sagas.hpp"

#include "actors/wallet/tests/sagas/hand_run_market.hpp"
#include "base/ean13.hpp"
#include "base/schema/sagas/saga.hpp"
#include "sagas/engine/call.hpp"

namespace payments_sagas_tests {

using namespace bv;
using namespace bv::payments;
using namespace std::chrono_literals;
using bv::common::money;

namespace {

const std::string number = ean13_for(1);
const std::string drawn(20, 'a');

/// Alice has 100.00. Mia's bakery has a barcode for one payment of 12.50.
struct bakery : test::hand_run_market {
  using hand_run_market::hand_run_market;

  void open(bool once = true) {
    open_wallet("alice", 10'000);
    open_merchant("bakery", "mia");
    tell<barcode::contract>(number, barcode::create{drawn, "bakery", money{1'250, "USD"}, once, 0, {}}, "mia");
  }
  void pay(const std::string& id) {
    tell<intent::contract>(id, intent::pay_barcode{look<barcode::contract>(number).code, {}}, "alice");
    advance(2s);
  }
};

}  // namespace

TEST_CASE("pay: money goes to whoever shows the barcode, which is used up") {
  bakery here;
  here.open();
  here.pay("p-1");
  CHECK(here.payment("p-1").status == intent::status::paid);
  CHECK(here.balance_of("alice") == 8'750);
  CHECK(here.balance_of("bakery") == 1'250);
  CHECK(here.look<barcode::contract>(number).status == barcode::status::used);
  const auto again =
      here.ask<intent::contract>("p-2", intent::pay_barcode{here.look<barcode::contract>(number).code, {}}, "alice");
  REQUIRE_FALSE(again.has_value());
  CHECK(again.error().code == "barcode_used");
}

TEST_CASE("pay: two who pay one barcode at once: one does, the other keeps the money") {
  bakery here;
  here.open();
  here.open_wallet("bob", 5'000);
  const auto code = here.look<barcode::contract>(number).code;
  // Neither has heard of the other: the read model rests until the time passes.
  for (const auto* who : {"alice", "bob"})
    here.node->entities().ask({.entity = entity_key::trusted("default", "intent", std::string("of-") + who),
                               .command = intent::contract::encode(intent::command(intent::pay_barcode{code, {}})),
                               .command_id = {},
                               .from = {.principal = who, .trace = {}, .correlation = {}},
                               .deadline = {},
                               .expected_version = {}},
                              [](const result<runtime::receipt>& got) { CHECK(got.has_value()); });
  here.advance(3s);
  const auto alices = here.payment("of-alice"), bobs = here.payment("of-bob");
  CHECK((alices.status == intent::status::paid) != (bobs.status == intent::status::paid));
  CHECK((alices.status == intent::status::paid ? bobs : alices).reason == "barcode_used");
  CHECK(here.balance_of("bakery") == 1'250);
  CHECK(here.balance_of("alice") + here.balance_of("bob") == 13'750);
  CHECK(here.held_of("alice") + here.held_of("bob") == 0);
}

TEST_CASE("pay: who has too little pays nothing, and the barcode is free for others") {
  bakery here;
  here.open();
  here.tell<account::contract>("alice", account::transfer{"t", "bakery", {9'000, "USD"}, {}});
  here.pay("p-1");
  CHECK(here.payment("p-1").status == intent::status::refused);
  CHECK(here.payment("p-1").reason == "insufficient_funds");
  CHECK(here.look<barcode::contract>(number).status == barcode::status::live);
  CHECK(here.balance_of("alice") == 1'000);
}

TEST_CASE("pay: much money is held until somebody approves, or lets it go") {
  bakery here;
  here.open();
  here.tell<limits::contract>("wallet", limits::rules{.approval_above = 1'000}, "boss");
  here.pay("p-1");
  CHECK(here.payment("p-1").status == intent::status::awaiting_approval);
  CHECK(here.held_of("alice") == 1'250);
  SUBCASE("yes") {
    here.tell<intent::contract>("p-1", intent::approve{}, "boss");
    here.advance(2s);
    CHECK(here.payment("p-1").status == intent::status::paid);
    CHECK(here.balance_of("bakery") == 1'250);
  }
  SUBCASE("no") {
    here.tell<intent::contract>("p-1", intent::decline{"not known to us"}, "boss");
    here.advance(2s);
    CHECK(here.payment("p-1").status == intent::status::refused);
    CHECK(here.payment("p-1").reason == "not known to us");
    CHECK(here.look<barcode::contract>(number).status == barcode::status::live);
  }
  SUBCASE("nobody answers") {
    here.advance(73h);
    here.advance(5s);
    CHECK(here.payment("p-1").status == intent::status::refused);
  }
  CHECK(here.held_of("alice") == 0);
}

TEST_CASE("top-up: the money comes when the processor has said that it is there") {
  test::hand_run_market here;
  here.open_wallet("alice", 0);
  here.tell<intent::contract>("p-1", intent::top_up{{5'000, "USD"}}, "alice");
  here.advance(3s);
  CHECK(here.payment("p-1").status == intent::status::paid);
  CHECK(here.balance_of("alice") == 5'000);
  CHECK(here.balance_of(outside_account("USD")) == -5'000);
}

TEST_CASE("top-up: one that the processor declines brings nothing") {
  test::hand_run_market here({.approve_percent = 0});
  here.open_wallet("alice", 0);
  here.tell<intent::contract>("p-1", intent::top_up{{5'000, "USD"}}, "alice");
  here.advance(3s);
  CHECK(here.payment("p-1").status == intent::status::refused);
  CHECK(here.payment("p-1").reason == "payment_declined");
  CHECK(here.balance_of("alice") == 0);
}

TEST_CASE("refund: a part goes back; what the merchant does not have can't") {
  bakery here;
  here.open();
  here.pay("p-1");
  here.tell<intent::contract>("p-1", intent::make_refund{"r-1", money{250, "USD"}, {}}, "mia");
  here.advance(2s);
  CHECK(here.balance_of("alice") == 9'000);
  CHECK(here.payment("p-1").refunds.find("r-1")->status == intent::refund_status::done);
  here.tell<account::contract>("bakery", account::transfer{"t", "alice", {900, "USD"}, {}}, "mia");
  here.tell<intent::contract>("p-1", intent::make_refund{"r-2", {}, {}}, "mia");
  here.advance(2s);
  const auto refused = here.payment("p-1");
  CHECK(refused.refunds.find("r-2")->status == intent::refund_status::refused);
  CHECK(refused.refunds.find("r-2")->reason == "insufficient_funds");
  CHECK(refused.refunded == 250);
}

TEST_CASE("settlement: the merchant's takings go out, less the fee") {
  bakery here;
  here.open();
  here.tell<limits::contract>("merchant", limits::rules{.fee_basis_points = 200}, "boss");
  here.pay("p-1");
  here.tell<account::contract>("bakery", account::settle{"s-1"}, "mia");
  here.advance(3s);
  CHECK(here.balance_of("bakery") == 0);
  CHECK(here.balance_of(fees_account("USD")) == 25);
  CHECK(here.balance_of(outside_account("USD")) == -10'000 + 1'225);
}

}  // namespace payments_sagas_tests
