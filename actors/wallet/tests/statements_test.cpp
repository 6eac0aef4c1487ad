#include "actors/wallet/contracts/statement.hpp"

#include <doctest/doctest.h>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/payments.hpp"
#include "include/bitvelocity/testing.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace payments_tests {

using namespace bv;
using namespace bv::payments;
using bv::test::start;

namespace {

struct statements {
  void happen(const char* id, const account::event& fact) {
    runtime::logged_event logged;
    logged.entity = entity_key::trusted("default", "account", id);
    logged.version = ++versions[id];
    logged.ordinal = static_cast<std::uint16_t>(fact.index());
    logged.payload = account::contract::encode(fact);
    REQUIRE(projection->apply(logged, *rows));
  }
  result<statement::statement_page> ask(const statement::statement& query, const char* who = "alice") const {
    return test::ask<statement::statement_page>(*make_statement(rows), query, who);
  }

  std::unique_ptr<runtime::projection> projection = make_statements();
  std::shared_ptr<test::memory_rows> rows = std::make_shared<test::memory_rows>();
  std::map<std::string, std::uint64_t> versions;
};

}  // namespace

TEST_CASE("statement: each line has the balance after it, the newest first, page by page") {
  statements of;
  of.happen("alice", account::opened{"alice", "alice", account::kind::wallet, "USD", start});
  of.happen(
      "alice",
      account::received{
          0, {{1, "t-1", "bob", 700, "USD", "rent", false}, {2, "t-2", "eva", 300, "USD", "", false}}, 1'000, start});
  of.happen("alice", account::sent{"t-3", "bob", {400, "USD"}, "lunch", "", 600, start});
  of.happen("bob", account::opened{"bob", "bob", account::kind::wallet, "USD", start});
  const auto first = of.ask({.account = "alice", .limit = 2, .cursor = {}});
  REQUIRE(first.has_value());
  CHECK(first->currency == "USD");
  CHECK(first->items == std::vector<statement::line>{{"t-3", "bob", -400, 600, "lunch", false, start},
                                                     {"t-2", "eva", 300, 1'000, "", false, start}});
  const auto second = of.ask({.account = "alice", .limit = 2, .cursor = first->next_cursor});
  REQUIRE(second.has_value());
  CHECK(second->items == std::vector<statement::line>{{"t-1", "bob", 700, 700, "rent", false, start}});
  CHECK_FALSE(second->next_cursor.has_value());
  CHECK(of.ask({.account = "bob", .limit = 20, .cursor = {}}, "bob")->items.empty());
}

TEST_CASE("statement: it is for the account's owner") {
  statements of;
  of.happen("alice", account::opened{"alice", "alice", account::kind::wallet, "USD", start});
  CHECK(of.ask({.account = "alice", .limit = 20, .cursor = {}}, "bob").error().code == "not_owner");
  CHECK(of.ask({.account = "carl", .limit = 20, .cursor = {}}).error().code == "account_unknown");
}

}  // namespace payments_tests
