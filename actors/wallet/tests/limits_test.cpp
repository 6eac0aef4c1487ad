// covers: actors/wallet/rules/spending.cpp
#include "actors/wallet/contracts/limits.hpp"

#include <doctest/doctest.h>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/tests/known_market.hpp"

namespace payments_tests {

using namespace bv;
using namespace bv::payments;
using namespace std::chrono_literals;
using bv::test::start;

namespace {

/// 900.00 on Alice's wallet, on which rules lie. Bob is there.
test::scenario<account::contract> limited_wallet(const limits::rules& rules, test::known_market& market) {
  market.see_wallet("alice").see_wallet("bob").see<limits::contract>("limits", "wallet",
                                                                     limits::changed{"wallet", rules, "boss", start});
  test::scenario<account::contract> of(make_account(), "account", "alice");
  of.given({account::opened{"alice", "alice", account::kind::wallet, "USD", start, {}},
            account::received{0, {{1, "t", "bank", 90'000, "USD", "", false}}, 90'000, start}});
  market.tell(of.facts());
  of.by("alice");
  return of;
}

account::transfer to_bob(std::int64_t minor) { return {"t-" + std::to_string(minor), "bob", {minor, "USD"}, {}}; }

}  // namespace

TEST_CASE("limits: they are of wallets or merchants, and who changed them is known") {
  test::scenario<limits::contract> of(make_limits(), "limits", "wallet");
  const limits::rules rules{.per_transfer = 10'000};
  of.by("boss").when(rules).then({limits::changed{"wallet", rules, "boss", start}});
  of.when(rules).without_effect();
  CHECK(of.now_held().changed_by == "boss");
  of.by("other").when(limits::reset{}).then({limits::withdrawn{"wallet", "other", start}});
  of.when(limits::reset{}).without_effect();
  CHECK(of.now_held().rules == limits::rules{});
  test::scenario<limits::contract> wrong(make_limits(), "limits", "fees");
  wrong.when(rules).rejected("kind_unknown", error_kind::invalid);
}

TEST_CASE("limits: no more leaves at a time, a day, a month than they say, and what is held counts") {
  test::known_market market;
  auto of = limited_wallet({.per_transfer = 5'000, .per_day = 8'000, .per_month = 10'000}, market);
  of.when(to_bob(5'001)).rejected("above_limit");
  of.when(to_bob(5'000)).then({account::sent{"t-5000", "bob", {5'000, "USD"}, "", "", 85'000, start}});
  of.when(account::put_on_hold{"h", "bob", {2'000, "USD"}, 60})
      .then({account::held{{"h", "bob", 2'000, start + 60s}, start}});
  of.when(to_bob(1'001)).rejected("above_limit");
  of.when(account::release{"h"});
  of.when(to_bob(3'000)).then({account::sent{"t-3000", "bob", {3'000, "USD"}, "", "", 82'000, start}});
  const auto tomorrow = start + 24h;
  of.at(tomorrow).when(to_bob(2'001)).rejected("above_limit");
  of.when(to_bob(2'000)).then({account::sent{"t-2000", "bob", {2'000, "USD"}, "", "", 80'000, tomorrow}});
  const auto next_month = start + 24h * 12;  // it is the 21st
  of.at(next_month)
      .when(to_bob(5'000))
      .then({account::sent{"t-5000", "bob", {5'000, "USD"}, "", "", 75'000, next_month}});
}

TEST_CASE("limits: only so many transfers a minute") {
  test::known_market market;
  auto of = limited_wallet({.transfers_per_minute = 2}, market);
  for (const auto minor : {1, 2}) of.when(to_bob(minor));
  of.when(to_bob(3)).rejected("too_many_transfers");
  of.at(start + 60s).when(to_bob(3)).then({account::sent{"t-3", "bob", {3, "USD"}, "", "", 89'994, start + 60s}});
}

TEST_CASE("limits: much money needs an approval, which only a saga has") {
  test::known_market market;
  auto of = limited_wallet({.approval_above = 10'000}, market);
  of.when(to_bob(10'001)).rejected("approval_needed");
  of.by("").when(to_bob(10'001)).then({account::sent{"t-10001", "bob", {10'001, "USD"}, "", "", 79'999, start}});
}

}  // namespace payments_tests
