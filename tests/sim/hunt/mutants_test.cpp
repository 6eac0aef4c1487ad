// covers: base/mutation.cpp, sim/hunt/mutants_*.cpp, actors/*/sim/mutants.cpp, protocols/*/sim/mutants.cpp
#include "sim/hunt/mutants.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>

#include "sim/plan/scenario/scenario.hpp"
#include "tests/roots.hpp"
#include "tests/sim/shop.hpp"

namespace sim_hunt_tests {

using namespace bv;
using namespace bv::sim;

namespace {

const std::set<std::string_view> invariants{
    "money_conserved", "never_oversold", "acknowledged_once", "log_sound", "sagas_end", "timers_fire", "linearizable",
    "last_state_is_the_log", "read_models_follow", "bounded_memory", "expected", "awaited", "replicas_agree",
    "commits_are_safe", "promises_kept", "one_leader_a_term", "served_when_level", "stale_is_committed", "facts_known",
    "books_agree", "limits_hold", "books_balance", "one_state_a_version", "one_successor", "mqtt_delivered",
    "mqtt_once", "points_stored_once", "alerts_follow_points", "shelves_count_once", "twin_versions",
    "homes_match_reference", "blocks_end_follows", "followers_are_notified", "one_agent_per_case",
    "waiting_cases_escalate", "chat_posted_once", "chat_only_members_post", "chat_unread_equals_recount",
    "chat_history_follows_events", "chat_mention_notified_once", "chat_timeouts_hold", "feed_moderation_holds",
    "chat_removals_finish", "chat_direct_notified_once", "schedules_fire_once", "traces_connected",
    "follower_consistent", "losses_reported", "fence_holds", "live_sales_match", "recommendations_match_orders",
    "days_close_once", "model_rollouts_are_consistent", "experiments_count_once", "fraud_verdicts_hold",
    "paid_after_moved", "bounded_disk", "mqtt_will_first",
    // of a run itself, not of a checker
    "settles", "crashes", "answered", "handlers_succeed", "mistakes_reported", "no_false_alarm"};

}  // namespace

TEST_CASE("mutants: no two share a name, and none is as good as no mutant") {
  std::set<std::uint64_t> ids{mutation().id()};
  for (const auto& list : {all_mutants(hosted()), regression_mutants(), evaluation_mutants()})
    for (const auto& one : list) {
      CAPTURE(one.name);
      CHECK(ids.insert(mutation(one.name).id()).second);
    }
}

TEST_CASE("mutants: each says what it does, what it breaks and where that can be seen") {
  for (const auto& one : all_mutants(hosted())) {
    CAPTURE(one.name);
    CHECK(one.what.ends_with("."));
    CHECK(invariants.contains(one.invariant));
    CHECK_FALSE(one.scenarios.empty());
    for (const auto& name : one.scenarios) {
      CAPTURE(name);
      CHECK(std::ranges::count(shipped_scenarios(hosted()), name, &shipped_scenario::name) == 1);
    }
  }
}

TEST_CASE("mutants: at least twenty can be seen in the tier that is exact to the bit") {
  CHECK(std::ranges::count(all_mutants(hosted()), false, &mutant::needs_files) >= 20);
}

TEST_CASE("mutants: each regression scenario names a mutant, and each regression mutant has a scenario") {
  std::set<std::string> named;
  for (const auto& entry :
       std::filesystem::directory_iterator(std::string(test::source_root()) + "/tests/sim/regressions")) {
    if (entry.path().extension() != ".toml") continue;
    std::ifstream file(entry.path());
    // Not read_scenario(): some need their Lua files. sim_test.py runs them all.
    constexpr std::string_view key = "mutant = \"";
    std::string line;
    while (std::getline(file, line) && !line.starts_with(key)) line.clear();
    REQUIRE_MESSAGE(line.starts_with(key), entry.path().string());
    named.insert(line.substr(key.size(), line.find('"', key.size()) - key.size()));
  }
  for (const auto& mutant : regression_mutants())
    CHECK_MESSAGE(named.erase(std::string(mutant.name)) == 1, mutant.name);
  for (const auto& mutant : all_mutants(hosted())) named.erase(std::string(mutant.name));
  for (const auto& name : named) FAIL_CHECK("unknown mutant ", name);
}

#ifdef BV_MUTANTS

TEST_CASE("mutation: only the one that was chosen is there") {
  for (const auto& planted : all_mutants(hosted())) {
    choose_mutation(mutation(planted.name));
    for (const auto& one : all_mutants(hosted())) CHECK(mutated(mutation(one.name)) == (one.name == planted.name));
  }
  choose_mutation({});
  for (const auto& one : all_mutants(hosted())) CHECK_FALSE(mutated(mutation(one.name)));
}

#else

// Each is a constant, so that no compiler leaves a trace of it.
static_assert(!mutants_compiled_in && !mutated("acknowledge-before-fsync"));

#endif

}  // namespace sim_hunt_tests
