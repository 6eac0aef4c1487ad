// covers: actors/wallet/cli/ledger_sample.cpp
// covers: actors/wallet/cli/ledger_verify.cpp
// covers: protocols/command_line/log_reading.cpp
#include "actors/wallet/cli/ledger_commands.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <boost/json.hpp>
#include <set>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/intent.hpp"
#include "tests/tools/repl/terminal/fake_node.hpp"

namespace bv::tools {
namespace {

namespace account = payments::account;
namespace intent = payments::intent;

struct counting_house {
  counting_house() { node.host(account::contract::reflection()); }

  std::shared_ptr<repl::test::fake_node::told> told = std::make_shared<repl::test::fake_node::told>();
  repl::test::fake_node node{told};
  std::string out;
  client_manner how{.on = {.json = true},
                    .write = [this](std::string_view text) { out += text; },
                    .remark = [](std::string_view) {},
                    .fresh_id = [] { return std::string("id"); },
                    .now = [] { return timestamp{1'000}; }};

  template <class Contract = account::contract>
  void log(const char* id, std::uint64_t version, const typename Contract::event_type& happened) {
    told->events.push_back({.shard = storage::shard_id{0},
                            .offset = storage::event_offset{told->events.size() + 1},
                            .entity = entity_key::trusted("default", Contract::reflection().name(), id),
                            .version = version,
                            .ordinal = static_cast<std::uint16_t>(happened.index()),
                            .payload = Contract::encode(happened),
                            .at = timestamp{1}});
  }
  /// Alice has topped up her wallet; of that so much has arrived.
  void alice_tops_up(std::int64_t sent, std::int64_t received) {
    log<intent::contract>(
        "t", 1,
        intent::asked{"t", intent::purpose::top_up, "outside-USD", "alice", {sent, "USD"}, "top-up", "", false, {}});
    money_comes_to_alice(sent, received);
  }
  void money_comes_to_alice(std::int64_t sent, std::int64_t received) {
    log("outside-USD", 1, account::opened{"outside-USD", "outside-USD", account::kind::outside, "USD", {}, {}});
    log("alice", 1, account::opened{"alice", "alice", account::kind::wallet, "USD", {}, {}});
    log("outside-USD", 2, account::sent{"t", "alice", {sent, "USD"}, "", "", -sent, {}});
    log("alice", 2, account::received{0, {{3, "t", "outside-USD", received, "USD", "", false}}, received, {}});
  }
};

}  // namespace

TEST_CASE("bv ledger verify: an empty ledger is reported as such") {
  counting_house with;
  with.how.on.json = false;
  REQUIRE(run_ledger_verify(with.node, with.how));
  CHECK(with.out == "The books balance: the ledger has no accounts yet.\n");
}

TEST_CASE("bv ledger verify: books that balance are said to") {
  counting_house with;
  with.alice_tops_up(500, 500);
  REQUIRE(run_ledger_verify(with.node, with.how));
  const auto said = boost::json::parse(with.out);
  CHECK(said.at("problems").as_array().empty());
  CHECK(said.at("currencies").as_array().at(0).at("owned") == "500");
  with.how.on.json = false;
  REQUIRE(run_ledger_verify(with.node, with.how));
  CHECK(with.out.find("The books balance") != std::string::npos);
}

TEST_CASE("bv ledger verify: a transfer that changed on its way is told, and fails the command") {
  counting_house with;
  with.alice_tops_up(500, 600);
  const auto outcome = run_ledger_verify(with.node, with.how);
  REQUIRE_FALSE(outcome);
  CHECK(outcome.error().code == "ledger_wrong");
  CHECK_FALSE(boost::json::parse(with.out).at("problems").as_array().empty());
}

TEST_CASE("bv ledger verify: money from nothing is told, and fails the command") {
  counting_house with;
  with.money_comes_to_alice(500, 500);
  REQUIRE_FALSE(run_ledger_verify(with.node, with.how));
  CHECK(with.out.find("account alice got 500 minor units of USD out of outside-USD, which no top-up explains") !=
        std::string::npos);
}

TEST_CASE("bv ledger verify: a received offset beyond the end of the log is reported, not waited for") {
  counting_house with;
  with.alice_tops_up(500, 500);
  with.log("alice", 3, account::received{0, {{99, "lost", "bob", 1, "USD", "", false}}, 501, {}});
  const auto outcome = run_ledger_verify(with.node, with.how);
  REQUIRE_FALSE(outcome);
  CHECK(outcome.error().code == "ledger_wrong");
  CHECK(with.out.find("offset 99 of shard 0, which ends at offset 6") != std::string::npos);
}

TEST_CASE("bv ledger sample: what comes too early goes again under another id, all else once") {
  counting_house with;
  std::size_t asked = 0;
  with.told->while_asked = [&] {
    // The sixth command, a barcode's, is the first that names something that nobody knows yet.
    with.told->receipt = ++asked == 6
                             ? result<runtime::receipt>(failure(error_kind::not_found, "account_unknown", "not yet"))
                             : runtime::receipt{.version = 1, .events = {0}};
  };
  with.told->view = runtime::entity_view{
      .version = 2, .state = intent::contract::encode(intent::state{.status = intent::status::paid})};
  REQUIRE(run_ledger_sample(with.node, {.merchants = 2, .consumers = 3, .payments = 4}, with.how));
  std::set<std::string> ids;
  for (const auto& one : with.told->commands) ids.insert(one.command_id);
  CHECK(with.told->commands.size() == 2 + 3 + 2 + 3 + 4 + 1);
  CHECK(ids.size() == with.told->commands.size());
  CHECK(std::ranges::count_if(ids, [](const std::string& id) { return id.ends_with("'"); }) == 1);
  CHECK(run_ledger_sample(with.node, {.merchants = 0}, with.how).error().code == "sample_empty");
}

}  // namespace bv::tools
