#include <doctest/doctest.h>

#include "actors/wallet/contracts/limits.hpp"
#include "actors/wallet/tests/known_market.hpp"

namespace payments_tests {

using namespace bv;
using namespace bv::payments;
using namespace bv::payments::account;
using namespace std::chrono_literals;
using bv::test::start;

namespace {

test::scenario<contract> bakery(std::int64_t balance, const test::known_market& market) {
  test::scenario<contract> of(make_account(), "account", "bakery");
  of.given({opened{"bakery", "mia", kind::merchant, "USD", start, "Corner Bakery"}});
  if (balance > 0) of.given({received{0, {{1, "t", "alice", balance, "USD", "", false}}, balance, start}});
  market.tell(of.facts());
  of.by("mia");
  return of;
}

}  // namespace

TEST_CASE("merchant: it is whose caller opened it, once, under an id that was made for it or is the caller's") {
  const std::string drawn = "m-" + std::string(32, 'a');
  test::scenario<contract> of(make_account(), "account", drawn);
  of.by("mia")
      .when(open_merchant{"Corner Bakery", "USD"})
      .then({opened{drawn, "mia", kind::merchant, "USD", start, "Corner Bakery"}});
  of.when(open_merchant{"Corner Bakery", "USD"}).without_effect();
  of.by("eve").when(open_merchant{"Corner Bakery", "USD"}).rejected("account_exists");
  test::scenario<contract> own(make_account(), "account", "mia");
  own.by("mia").when(open_merchant{"Mia's", "USD"}).then({opened{"mia", "mia", kind::merchant, "USD", start, "Mia's"}});
}

TEST_CASE("merchant: one of the first release stays whose it is, whatever it is called") {
  auto of = bakery(500, {});
  of.when(open_merchant{"Corner Bakery", "USD"}).without_effect();
}

TEST_CASE("settlement: fee and payout are held at once, rounded for the merchant, and are all there was") {
  test::known_market market;
  market.see<limits::contract>("limits", "merchant",
                               limits::changed{"merchant", {.fee_basis_points = 150}, "boss", start});
  auto of = bakery(10'099, market);
  const auto until = start + 24h * 30;
  of.when(settle{"s-1"})
      .then({held{{"s-1~fee", "fees-USD", 151, until, true}, start},
             held{{"s-1~payout", "outside-USD", 9'948, until, true}, start},
             settlement_began{"s-1", {151, "USD"}, {9'948, "USD"}, start, "fees-USD", "outside-USD"}});
  CHECK(of.now_held().available == 0);
  of.when(settle{"s-1"}).without_effect();
  of.when(settle{"s-2"}).rejected("nothing_to_settle");
}

TEST_CASE("settlement: after one part is sent, the other does not expire") {
  test::known_market market;
  market.see<limits::contract>("limits", "merchant",
                               limits::changed{"merchant", {.fee_basis_points = 150}, "boss", start});
  const auto later = start + 24h * 400;
  for (const auto& [first, second] : {std::pair{"s-1~fee", "s-1~payout"}, std::pair{"s-1~payout", "s-1~fee"}}) {
    auto of = bakery(10'000, market);
    of.when(settle{"s-1"});
    of.by("").when(post{first, std::nullopt, std::nullopt});
    CHECK(of.now_held().holds.size() == 1);
    of.at(later).when(expire{}).without_effect();
    of.when(post{second, std::nullopt, std::nullopt});
    CHECK(of.now_held().balance == 0);
  }
  auto never_sent = bakery(10'000, market);
  never_sent.when(settle{"s-1"});
  CHECK(never_sent.now_held().available == 0);
  never_sent.by("").at(later).when(expire{});
  CHECK(never_sent.now_held().available == 10'000);
}

TEST_CASE("settlement: without a fee there is one part; there is none for others, or of nothing") {
  const test::known_market market;
  auto of = bakery(500, market);
  of.by("eve").when(settle{"s-1"}).rejected("not_owner", error_kind::forbidden);
  of.by("mia")
      .when(settle{"s-1"})
      .then({held{{"s-1~payout", "outside-USD", 500, start + 24h * 30, true}, start},
             settlement_began{"s-1", {0, "USD"}, {500, "USD"}, start, "fees-USD", "outside-USD"}});
  bakery(0, market).when(settle{"s-1"}).rejected("nothing_to_settle");
  test::scenario<contract> wallet(make_account(), "account", "alice");
  wallet.given({opened{"alice", "alice", kind::wallet, "USD", start, {}}})
      .by("alice")
      .when(settle{"s-1"})
      .rejected("not_merchant");
}

TEST_CASE(
    "settlement: somebody's wallet that has the platform's name since the first release stays his, and the platform "
    "has the next") {
  test::known_market market;
  market.see_wallet("outside-USD").see_wallet("fees-USD", "EUR");
  auto of = bakery(500, market);
  of.when(settle{"s-1"})
      .then({held{{"s-1~payout", "outside-USD~", 500, start + 24h * 30, true}, start},
             settlement_began{"s-1", {0, "USD"}, {500, "USD"}, start, "fees-USD~", "outside-USD~"}});
}

}  // namespace payments_tests
