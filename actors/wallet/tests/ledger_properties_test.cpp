// covers: actors/wallet/rules/account.cpp
// covers: actors/wallet/sagas/deliveries.cpp
#include "actors/wallet/views/books.hpp"

#include <doctest/doctest.h>

#include <deque>
#include <map>

#include "actors/wallet/payments.hpp"
#include "actors/wallet/sagas/deliveries.hpp"
#include "actors/wallet/views/accounts.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/random.hpp"

namespace payments_tests {

using namespace bv;
using namespace bv::payments;
using namespace std::chrono_literals;

namespace {

constexpr std::uint16_t shards = 3;

/// Accounts that send each other money, which is under way for any time, comes in any pieces, and more than once.
struct market {
  struct one_account {
    std::unique_ptr<runtime::entity_state> state;
    std::uint64_t version = 0;
  };

  explicit market(std::uint64_t seed) : lots(seed) {}

  std::uint16_t shard_of(const std::string& id) const { return static_cast<std::uint16_t>(hash64(id) % shards); }

  /// Whether it was accepted.
  bool ask(const std::string& id, const account::command& what) {
    auto& of = accounts[id];
    if (!of.state) of.state = type->create();
    const auto self = entity_key::trusted("default", "account", id);
    const auto events =
        type->handle(*of.state, account::contract::encode(what), {now, self, of.version, {}, {}, lots.next(), known});
    if (!events) return false;
    for (const auto& one : *events) {
      account::event happened;
      REQUIRE(account::contract::decode(one.payload, happened));
      ledger.add(id, ++of.version, happened);
      auto& log = logs[shard_of(id)];
      const runtime::logged_event event{.shard = storage::shard_id{shard_of(id)},
                                        .offset = storage::event_offset{log.size() + 1},
                                        .entity = self,
                                        .version = of.version,
                                        .ordinal = one.ordinal,
                                        .payload = one.payload,
                                        .at = now,
                                        .principal = {},
                                        .trace = {},
                                        .correlation = {}};
      log.push_back(event);
      const auto to = delivery.receiver(event);
      REQUIRE(to);
      if (*to &&
          (std::holds_alternative<account::sent>(happened) || std::holds_alternative<account::refused>(happened)))
        under_way[{event.shard.value, std::string((*to)->id())}].push_back(event);
    }
    return true;
  }

  /// Some of what is under way from one shard to one account; now and then nobody hears that it has arrived.
  void deliver() {
    if (under_way.empty()) return;
    auto at = std::next(under_way.begin(), static_cast<std::ptrdiff_t>(lots.below(under_way.size())));
    auto& [where, waiting] = *at;
    const auto count = 1 + lots.below(waiting.size());
    const std::vector<runtime::logged_event> some(waiting.begin(),
                                                  waiting.begin() + static_cast<std::ptrdiff_t>(count));
    const auto command = delivery.command(some);
    REQUIRE(command);
    account::command what;
    REQUIRE(account::contract::decode(*command, what));
    const auto to = where.second;
    const bool heard = lots.below(4) > 0;
    if (heard) waiting.erase(waiting.begin(), waiting.begin() + static_cast<std::ptrdiff_t>(count));
    if (waiting.empty()) under_way.erase(at);
    REQUIRE(ask(to, what));
  }

  runtime::random_source lots;
  const std::unique_ptr<runtime::aggregate_type> type = make_account();
  const sagas::delivery delivery = payments_sagas::money_on_its_way();
  test::known_facts known;
  std::map<std::string, one_account> accounts;
  std::vector<runtime::logged_event> logs[shards];
  std::map<std::pair<std::uint16_t, std::string>, std::deque<runtime::logged_event>> under_way;
  books ledger;
  timestamp now = test::start;
};

}  // namespace

TEST_CASE(
    "ledger: whatever accounts do, and however money comes, each transfer balances and the books are at 0 at every "
    "event") {
  std::uint64_t moved = 0;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    market in(seed);
    const auto currency_of = [](std::uint64_t number) { return number % 7 == 6 ? "EUR" : "USD"; };
    const auto name = [](std::uint64_t number) { return "a" + std::to_string(number); };
    const auto world = outside_account("USD");
    REQUIRE(in.ask(world, account::establish{account::kind::outside, world, "USD"}));
    for (std::uint64_t i = 0; i < 12; ++i) {
      // Facts may be wrong: the last two are said to be there, and of another currency.
      in.known.put(std::string(accounts_name), account_key("default", name(i)),
                   encode(statement::account_row{name(i), name(i), account::kind::wallet, "USD"}));
      if (i < 10) REQUIRE(in.ask(name(i), account::establish{account::kind::wallet, name(i), currency_of(i)}));
    }
    for (int step = 0; step < 400; ++step) {
      const auto from = name(in.lots.below(10)), to = name(in.lots.below(12)), id = "x" + std::to_string(step);
      const common::money amount{static_cast<std::int64_t>(1 + in.lots.below(5'000)), "USD"};
      switch (in.lots.below(8)) {
        case 0:
          in.ledger.add_top_up(id, to, amount);
          moved += in.ask(world, account::transfer{id, to, amount, {}});
          break;
        case 1:
        case 2: moved += in.ask(from, account::transfer{id, to, amount, {}}); break;
        case 3: in.ask(from, account::put_on_hold{id, to, amount, 60}); break;
        case 4: in.ask(from, account::post{"x" + std::to_string(in.lots.below(400)), {}, {}}); break;
        case 5: in.now = in.now + 10s; break;
        default: in.deliver();
      }
      for (const auto& [currency, sum] : in.ledger.sums())
        CHECK_MESSAGE(sum.difference() == 0, "seed " << seed << " " << currency);
    }
    while (!in.under_way.empty()) in.deliver();
    in.ledger.close();
    CHECK_MESSAGE(in.ledger.problems().empty(), "seed " << seed << ": " << in.ledger.problems().front());
    CHECK(in.ledger.under_way() == 0);
  }
  CHECK(moved > 10'000);
}

TEST_CASE("books: what does not add up is told") {
  using account::kind;
  const std::string world = outside_account("USD");
  books of;
  of.add("a", 1, account::opened{"a", "a", kind::wallet, "USD", {}});
  of.add(world, 1, account::opened{world, world, kind::outside, "USD", {}});
  of.add_top_up("t", "a", {5, "USD"});
  const account::sent five{"t", "a", {5, "USD"}, "", "", -5, {}};
  const auto got = [&](std::int64_t balance) {
    return account::received{0, {{1, "t", world, 5, "USD", "", false}}, balance, {}};
  };
  SUBCASE("money that nobody sent") {
    of.add("a", 2, got(5));
    of.close();
    CHECK(of.problems() == std::vector<std::string>{"transfer outside-USD/t was received by a, and never sent"});
  }
  SUBCASE("a balance that does not follow") {
    of.add(world, 2, account::sent{"t", "a", {5, "USD"}, "", "", -4, {}});
    of.close();
    CHECK(of.problems().size() == 2);  // and the books are off by one
  }
  SUBCASE("an event that is missing") {
    of.add(world, 3, five);
    CHECK(of.problems().size() == 1);
  }
  SUBCASE("received twice") {
    of.add(world, 2, five);
    of.add("a", 2, got(5));
    of.add("a", 3, got(10));
    of.close();
    CHECK(of.problems().size() == 1);
  }
  SUBCASE("a wallet below nothing") {
    of.add("a", 2, account::sent{"t", "b", {5, "USD"}, "", "", -5, {}});
    CHECK(of.problems().size() == 1);
  }
}

TEST_CASE("books: money that no top-up explains is named, with whoever has it") {
  using account::kind;
  const auto pay = [](books& of, const std::string& from, const std::string& transfer) {
    of.add(from, 1, account::opened{from, from, kind::outside, "USD", {}});
    of.add(from, 2, account::sent{transfer, "eve", {500, "USD"}, "", "", -500, {}});
    of.add("eve", 1, account::opened{"eve", "eve", kind::wallet, "USD", {}});
    of.add("eve", 2, account::received{0, {{1, transfer, from, 500, "USD", "", false}}, 500, {}});
  };
  books of;
  SUBCASE("a top-up does, whichever is seen first") {
    of.add_top_up("p-1", "eve", {500, "USD"});
    pay(of, "outside-USD", "p-1");
    of.add("outside-USD", 3, account::sent{"p-2", "eve", {1, "USD"}, "", "", -501, {}});
    CHECK(of.wants_top_ups());
    of.add_top_up("p-2", "eve", {1, "USD"});
    CHECK_FALSE(of.wants_top_ups());
    of.close();
    CHECK(of.problems().empty());
  }
  SUBCASE("one that was refused, or was of another amount, does not") {
    of.add_top_up("p-1", "eve", {500, "USD"});
    of.refuse_top_up("p-1");
    of.add_top_up("p-1", "eve", {5, "USD"});
    pay(of, "outside-USD", "p-1");
    of.close();
    CHECK(of.problems() ==
          std::vector<std::string>{
              "account eve got 500 minor units of USD out of outside-USD, which no top-up explains: transfer p-1"});
  }
  SUBCASE("and an outside world of somebody's own is named too") {
    pay(of, "evil", "t-1");
    of.add("evil", 3, account::sent{"t-2", "eve", {7, "USD"}, "", "", -507, {}});
    of.close();
    CHECK(of.problems() ==
          std::vector<std::string>{
              "account eve got 507 minor units of USD out of evil, which no top-up explains: transfer t-1 and 1 more",
              "account evil brings in external funds but is not a platform account: other accounts hold 507 minor "
              "units of USD from it"});
  }
}

TEST_CASE("books: sums beyond an Int64 are written out") {
  CHECK(to_text(amount_sum{0}) == "0");
  CHECK(to_text(-(amount_sum{1} << 70)) == "-1180591620717411303424");
}

}  // namespace payments_tests
