#include "actors/wallet/contracts/intent.hpp"

#include <doctest/doctest.h>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/barcode.hpp"
#include "actors/wallet/contracts/limits.hpp"
#include "actors/wallet/tests/known_market.hpp"
#include "actors/wallet/views/barcodes.hpp"
#include "base/ean13.hpp"

namespace bv::payments::intent {
using namespace std::chrono_literals;
using bv::common::money;
using bv::test::start;

namespace {

using story = test::scenario<contract>;

const std::string on_the_counter = ean13_for(1), for_one = ean13_for(2), of_euros = ean13_for(3);
const std::string seal = "70000000000000007000";

std::string text_of(const std::string& number, const money& amount, timestamp until) {
  return barcode_text(number, amount, until, seal);
}

test::known_market market() {
  test::known_market all;
  all.see_wallet("alice").see_wallet("bob").see_merchant("bakery", "mia").see_merchant("cafe", "mia", "EUR");
  const auto make = [&](const std::string& number, const char* account, const money& amount, bool once,
                        timestamp until) {
    all.see<barcode::contract>(
        "barcode", number,
        barcode::created{number, account, "mia", amount, "bread", once, until, text_of(number, amount, until), start});
  };
  make(on_the_counter, "bakery", {0, "USD"}, false, {});
  make(for_one, "bakery", {1'250, "USD"}, true, start + 60s);
  make(of_euros, "cafe", {300, "EUR"}, false, {});
  return all;
}

story of_alice(const test::known_market& known) {
  story of(make_intent(), "intent", "p-1");
  known.tell(of.facts());
  of.by("alice");
  return of;
}

asked gift(std::int64_t minor, bool needs_approval = false) {
  return {"p-1", purpose::gift, "alice", "bob", {minor, "USD"}, "", "", needs_approval, start};
}

}  // namespace

TEST_CASE("intent: the URL of the provider's page is a secret of its event") {
  const auto* const event = contract::reflection().find_event(schema::ordinal_of<intent::event, customer_awaited>());
  CHECK(event->payload->find("redirectUrl")->secret);
}

TEST_CASE("barcode payment: what the barcode says is what is paid") {
  auto of = of_alice(market());
  const auto code = text_of(for_one, {1'250, "USD"}, start + 60s);
  SUBCASE("all of it") {
    of.when(pay_barcode{code, {}})
        .then({asked{"p-1", purpose::barcode, "alice", "bakery", {1'250, "USD"}, "bread", for_one, false, start}});
  }
  SUBCASE("or nothing else") { of.when(pay_barcode{code, money{1, "USD"}}).rejected("amount_fixed"); }
  SUBCASE("one without an amount is paid by its number, and the payer says how much") {
    of.when(pay_barcode{on_the_counter, {}}).rejected("amount_missing", error_kind::invalid);
    of.when(pay_barcode{on_the_counter, money{300, "USD"}})
        .then({asked{"p-1", purpose::barcode, "alice", "bakery", {300, "USD"}, "bread", on_the_counter, false, start}});
  }
}

TEST_CASE(
    "barcode payment: forged, altered, expired, used, foreign and unknown ones are refused, each with a code of its "
    "own") {
  auto known = market();
  auto of = of_alice(known);
  const auto code = text_of(for_one, {1'250, "USD"}, start + 60s);
  auto cheaper = code;
  cheaper.replace(cheaper.find("1250"), 4, "0001");
  of.when(pay_barcode{cheaper, {}}).rejected("barcode_forged");
  of.when(pay_barcode{for_one, {}}).rejected("barcode_forged");
  of.when(pay_barcode{ean13_for(77), {}}).rejected("barcode_unknown", error_kind::not_found);
  of.when(pay_barcode{"hello", {}}).rejected("barcode_malformed", error_kind::invalid);
  of.when(pay_barcode{of_euros, {}}).rejected("currency_mixed");
  of.at(start + 60s).when(pay_barcode{code, {}}).rejected("barcode_expired");
  known.see<barcode::contract>("barcode", for_one, barcode::claimed{"p-0", start});
  of_alice(known).when(pay_barcode{code, {}}).rejected("barcode_used");
  known.see<barcode::contract>("barcode", on_the_counter, barcode::gone{start});
  of_alice(known).when(pay_barcode{on_the_counter, money{1, "USD"}}).rejected("barcode_withdrawn");
}

TEST_CASE("payment: much money waits for somebody else's yes") {
  auto known = market();
  known.see<limits::contract>(
      "limits", "wallet", limits::changed{"wallet", {.per_transfer = 20'000, .approval_above = 10'000}, "boss", start});
  auto of = of_alice(known);
  of.when(send{"bob", {20'001, "USD"}, {}}).rejected("above_limit");
  of.when(send{"bob", {10'001, "USD"}, {}}).then({gift(10'001, true)});
  CHECK(of.now_held().status == status::awaiting_approval);
  for (const auto* side : {"alice", "bob"}) of.by(side).when(approve{}).rejected("own_payment");
  SUBCASE("yes") {
    of.by("boss").when(approve{}).then({approved{"boss", start}});
    of.when(approve{}).without_effect();
    of.when(decline{"too late"}).rejected("not_awaiting_approval");
  }
  SUBCASE("no, and why is not forgotten when the saga has undone it") {
    of.by("boss").when(decline{"not known to us"}).then({declined{"boss", "not known to us", start}});
    of.by("").when(refuse{"cancelled"}).then({refused{"cancelled", start}});
    CHECK(of.now_held().reason == "not known to us");
  }
}

TEST_CASE("payment: whoever owns the account that is paid does not approve either") {
  auto known = market();
  known.see<limits::contract>("limits", "wallet", limits::changed{"wallet", {.approval_above = 100}, "boss", start});
  auto of = of_alice(known);
  of.when(pay_barcode{on_the_counter, money{300, "USD"}}).by("mia").when(approve{}).rejected("own_payment");
}

TEST_CASE("payment: an account that only has somebody's name is not his wallet") {
  auto known = market();
  known.see_merchant("carl", "eve")
      .see<account::contract>("account", "fees-USD",
                              account::opened{"fees-USD", "fees-USD", account::kind::fees, "USD", start, {}});
  auto of = of_alice(known);
  for (const auto* who : {"carl", "fees-USD"})
    of.by(who).when(send{"bob", {1, "USD"}, {}}).rejected("account_unknown", error_kind::not_found);
  of.by("alice").when(send{"fees-USD", {1, "USD"}, {}}).rejected("recipient_unknown", error_kind::not_found);
}

TEST_CASE("payment: somebody's wallet that has the platform's name does not end top-ups") {
  auto known = market();
  known.see_wallet("outside-USD");
  auto of = of_alice(known);
  of.when(top_up{{500, "USD"}})
      .then({asked{"p-1", purpose::top_up, "outside-USD~", "alice", {500, "USD"}, "top-up", "", false, start}});
}

TEST_CASE("payment: what is known to be wrong is refused at once") {
  const auto known = market();
  auto of = of_alice(known);
  of.when(send{"nobody", {1, "USD"}, {}}).rejected("recipient_unknown", error_kind::not_found);
  of.when(send{"alice", {1, "USD"}, {}}).rejected("same_account", error_kind::invalid);
  of.when(send{"bob", {0, "USD"}, {}}).rejected("amount_not_positive", error_kind::invalid);
  of.by("stranger").when(send{"bob", {1, "USD"}, {}}).rejected("account_unknown", error_kind::not_found);
  of.by("alice").when(top_up{{500, "EUR"}}).rejected("currency_mixed");
  of.when(top_up{{500, "USD"}})
      .then({asked{"p-1", purpose::top_up, "outside-USD", "alice", {500, "USD"}, "top-up", "", false, start}});
  of.when(top_up{{500, "USD"}}).rejected("intent_exists");
}

TEST_CASE("refund: who was paid gives back, in parts, no more than came") {
  auto of = of_alice(market());
  const asked paid{"p-1", purpose::barcode, "alice", "bakery", {1'000, "USD"}, "", on_the_counter, false, start};
  of.given({paid}).by("mia").when(make_refund{"r-1", {}, {}}).rejected("not_paid");
  of.by("").when(settle{}).then({settled{start}});
  of.when(settle{}).without_effect();
  of.by("alice").when(make_refund{"r-1", {}, {}}).rejected("not_owner", error_kind::forbidden);
  of.by("mia")
      .when(make_refund{"r-1", money{400, "USD"}, "stale"})
      .then({refund_asked{{"r-1", 400, refund_status::under_way, "stale", start}, "bakery", "alice", "USD"}});
  of.when(make_refund{"r-1", money{400, "USD"}, "stale"}).without_effect();
  of.when(make_refund{"r-1", money{500, "USD"}, "stale"}).rejected("refund_conflict");
  of.when(make_refund{"r-2", money{601, "USD"}, {}}).rejected("above_payment");
  SUBCASE("one that came to nothing leaves the money to give") {
    of.by("").when(end_refund{"r-1", "insufficient_funds"}).then({refund_ended{"r-1", "insufficient_funds", start}});
    of.by("mia")
        .when(make_refund{"r-2", {}, {}})
        .then({refund_asked{{"r-2", 1'000, refund_status::under_way, "", start}, "bakery", "alice", "USD"}});
  }
  SUBCASE("one that was made does not") {
    of.by("").when(end_refund{"r-1", {}}).then({refund_ended{"r-1", "", start}});
    of.when(end_refund{"r-1", {}}).without_effect();
    of.by("mia")
        .when(make_refund{"r-2", {}, {}})
        .then({refund_asked{{"r-2", 600, refund_status::under_way, "", start}, "bakery", "alice", "USD"}});
    of.when(make_refund{"r-3", {}, {}}).rejected("above_payment");
  }
}

}  // namespace bv::payments::intent
