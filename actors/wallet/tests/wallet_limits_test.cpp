#include "actors/wallet/rules/wallet_limits.hpp"

#include <doctest/doctest.h>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/tests/known_market.hpp"

namespace payments_tests {

using namespace bv;
using namespace bv::payments;
using bv::test::start;

namespace {

/// Much money on Alice's wallet. Bob is there.
test::scenario<account::contract> rich_wallet(const std::string& currency, test::known_market& market) {
  market.see_wallet("alice", currency).see_wallet("bob", currency);
  test::scenario<account::contract> of(make_account(), "account", "alice");
  constexpr std::int64_t much = 1'000'000'000;
  of.given({account::opened{"alice", "alice", account::kind::wallet, currency, start, {}},
            account::received{0, {{1, "t", "bank", much, currency, "", false}}, much, start}});
  market.tell(of.facts());
  of.by("alice");
  return of;
}

test::scenario<account::contract> rich_wallet(const std::string& currency) {
  test::known_market market;
  return rich_wallet(currency, market);
}

test::scenario<account::contract>& send(test::scenario<account::contract>& of, std::int64_t minor) {
  return of.when(account::transfer{"t", "bob", {minor, of.now_held().currency}, {}});
}
bool sends(test::scenario<account::contract>& of, std::int64_t minor) {
  const auto before = of.now_held().balance;
  send(of, minor);
  return of.now_held().balance == before - minor;
}

}  // namespace

TEST_CASE("wallet limits: each currency has its own, of about the same worth") {
  auto dollars = rich_wallet("USD"), yen = rich_wallet("JPY"), others = rich_wallet("ISK");
  send(dollars, 10'000'01).rejected("approval_needed");
  send(yen, 1'500'001).rejected("approval_needed");
  CHECK(sends(yen, 1'500'000));
  send(dollars, 50'000'01).rejected("above_limit");
  CHECK(sends(others, 900'000'000));
}

TEST_CASE("wallet limits: what is set for all wallets holds instead, and none at all once that was reset") {
  test::known_market market;
  market.see<limits::contract>("limits", "wallet", limits::changed{"wallet", {.per_transfer = 500}, "boss", start});
  auto set = rich_wallet("USD", market);
  send(set, 501).rejected("above_limit");
  market.see<limits::contract>("limits", "wallet", limits::withdrawn{"wallet", "boss", start});
  auto reset = rich_wallet("USD", market);
  CHECK(sends(reset, 100'000'00));
}

TEST_CASE("wallet limits: an operator chooses some, and the rest is as it was") {
  const auto rows = settings_of(
      {.per_transfer = {"100.00 USD", "20000 JPY"}, .per_day = {}, .per_month = {}, .approval_above = {"0 USD"}});
  REQUIRE(rows);
  auto of = rich_wallet("USD");
  for (const auto& [name, row] : *rows) of.facts().put(std::string(runtime::settings_name), name, row);
  send(of, 100'01).rejected("above_limit");
  CHECK(sends(of, 100'00));
  limits::rules yen;
  REQUIRE(decode(rows->at(wallet_limits_setting("JPY")), yen));
  CHECK(yen.per_transfer == 20'000);
  CHECK(yen.per_day == default_wallet_limits("JPY").per_day);
}

TEST_CASE("wallet limits: what is no amount, or comes twice, is refused") {
  const auto code = [](std::vector<std::string> amounts) {
    return settings_of({.per_transfer = std::move(amounts), .per_day = {}, .per_month = {}, .approval_above = {}})
        .error()
        .code;
  };
  CHECK(code({"100.00 USD", "50 USD"}) == "currency_twice");
  CHECK(code({"-1.00 USD"}) == "amount_negative");
  CHECK_FALSE(code({"much"}).empty());
}

}  // namespace payments_tests
