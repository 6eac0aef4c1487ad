// covers: sim/run/feedback/state_tracker.cpp
#include "sim/run/feedback/run_observer.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/scenario/write_scenario.hpp"
#include "tests/sim/run/purchase.hpp"

namespace sim_run_tests {

using namespace bv;
using namespace bv::sim;
using namespace bv::sim::testing;
using namespace std::chrono_literals;

namespace {

/// The leader crashes one second after the purchase has begun.
plan purchase_with_failover() {
  auto made = one_purchase();
  made.where = {.nodes = 3, .shards = 1, .replicas = 3};
  made.link_streams = true;
  made.faults.push_back({.when = {.at = 1s}, .node = the_leader, .what = crash_fault{.down = 3s}});
  return made;
}

run_outcome run_observed(const plan& what, fault_policy* policy = nullptr) {
  auto outcome = sim::run(what, {.tracing = {.keep = true}, .folder = {}, .feedback = true, .policy = policy});
  const auto problem = outcome ? std::string() : describe(outcome.error());
  REQUIRE_MESSAGE(outcome.has_value(), problem);
  return *std::move(outcome);
}

reached_probe probe_in(const run_outcome& outcome, const std::string& name) {
  const auto found = std::ranges::find(outcome.feedback.probes, name, &reached_probe::name);
  const bool is_reached = found != outcome.feedback.probes.end();
  REQUIRE_MESSAGE(is_reached, name);
  return *found;
}

trace_line first_pause_in(const run_outcome& outcome) {
  const auto& lines = outcome.what_happened.lines();
  const auto found = std::ranges::find(lines, std::string("stands still"), &trace_line::what);
  const bool has_paused = found != lines.end();
  REQUIRE(has_paused);
  return *found;
}

fault pause_on_probe(const std::string& probe, std::uint16_t node, duration after = {}) {
  return {.when = {.then_after = after, .on_probe = trigger::probe_match{probe, 1}},
          .node = node,
          .what = pause_fault{10ms}};
}

/// Adds a fault at every third decision, periodic or not.
struct scripted_policy final : fault_policy {
  std::vector<fault> choose(const decision_point& point) override {
    cluster_texts.emplace(point.cluster_text);
    if (++(point.probe.empty() ? periodic_decisions : probe_decisions) % 3 != 1 || added.size() >= 12) return {};
    if (point.probe.empty()) return {{.when = {}, .node = periodic_target, .what = crash_fault{.down = 200ms}}};
    return {{.when = {.then_after = 1ms}, .node = the_reporter, .what = pause_fault{30ms}}};
  }
  void on_added(const fault& chosen) override { added.push_back(chosen); }

  std::uint16_t periodic_target = the_follower;
  int periodic_decisions = 0, probe_decisions = 0;
  std::vector<fault> added;
  std::set<std::string> cluster_texts;
};

}  // namespace

TEST_CASE("feedback: it is repeatable, and does not change the hash") {
  for (const auto& what : {one_purchase(), purchase_with_failover()}) {
    const auto plain = run_well(what);
    const auto observed = run_observed(what);
    CHECK(plain.feedback.states.empty());
    CHECK(observed.hash == plain.hash);
    CHECK(observed.feedback == run_observed(what).feedback);
    CHECK(observed.feedback.states.size() > 10);
    CHECK(std::ranges::is_sorted(observed.feedback.states, {}, &reached_state::first_at));
    for (const auto& probe : observed.feedback.probes) {
      CAPTURE(probe.name);
      CHECK(std::ranges::count(known_probes(), probe.name) == 1);
    }
  }
}

TEST_CASE("feedback: states do not depend on the IDs of entities") {
  const auto keys_of = [](const char* cart) {
    auto what = one_purchase();
    what.expectations.clear();
    what.clients[0].name = cart;
    what.clients[0].steps = {
        ask_step{.entity = std::string("cart/") + cart, .command = "addItem", .body = R"({"sku":"MUG-1"})"}};
    std::set<std::uint64_t> keys;
    const auto outcome = run_observed(what);
    for (const auto& state : outcome.feedback.states) keys.insert(state.key);
    return keys;
  };
  CHECK(keys_of("ada") == keys_of("bob"));
}

TEST_CASE("feedback: the abstract state of a cluster does not depend on the order of its nodes") {
  cluster_state cluster{.nodes = {{.shards_led = 2}, {.up = false}, {.entries_behind = 100}}, .changing = true};
  CHECK(abstract_state(cluster) == "down lagging leader, changing");
  std::ranges::reverse(cluster.nodes);
  CHECK(abstract_state(cluster) == "down lagging leader, changing");
}

TEST_CASE("feedback: the abstract state tells whether the isolated node leads") {
  struct watcher final : fault_policy {
    [[nodiscard]] duration interval() const override { return 10ms; }
    std::vector<fault> choose(const decision_point& point) override {
      texts.emplace(point.cluster_text);
      return {};
    }
    std::set<std::string> texts;
  };
  const auto states_with_isolated = [](const char* role) {
    auto what = purchase_with_failover();
    what.faults = {{.when = {.at = 0s},
                    .node = 0,
                    .what = link_fault{.a = role, .b = "others", .conditions = {.cut = true}, .lasts = 3s}}};
    watcher policy;
    run_observed(what, &policy);
    return policy.texts;
  };
  CHECK(states_with_isolated("leader").contains("follower follower isolated_leader"));
  const auto with_follower = states_with_isolated("follower");
  CHECK(with_follower.contains("follower isolated leader"));
  CHECK_FALSE(with_follower.contains("follower follower isolated_leader"));
}

TEST_CASE("probe trigger: a fault occurs at the given delay after the probe") {
  auto base = purchase_with_failover();
  std::vector<std::string> probes{"between_saga_steps", "service_called", "election", "elected", "node_starting"};
  SUBCASE("in a cluster") {}
  SUBCASE("before a timer of an idle node") {
    base = one_purchase();
    base.clients[0].steps = {
        ask_step{.entity = "inventory/MUG-1", .command = "reserve", .body = R"({"reservationId":"r1","quantity":1})"}};
    base.expectations.clear();
    base.time.chaos = 30min;
    probes = {"before_timer"};
  }
  const auto undisturbed = run_observed(base);
  for (const auto& probe : probes) {
    CAPTURE(probe);
    auto what = base;
    what.faults.push_back(pause_on_probe(probe, the_reporter, 1ms));
    const auto outcome = run_plan_here(what);
    CHECK(first_pause_in(outcome).at - outcome.began == probe_in(undisturbed, probe).first_at + 1ms);
  }
}

TEST_CASE("probe trigger: after an election, the reporter is the leader and the follower is not") {
  const auto paused_node = [](std::uint16_t role) {
    auto what = purchase_with_failover();
    what.faults.push_back(pause_on_probe("elected", role, 100ms));
    return first_pause_in(run_plan_here(what)).where;
  };
  const auto leader = paused_node(the_leader);
  CHECK(paused_node(the_reporter) == leader);
  CHECK(paused_node(the_follower) != leader);
}

TEST_CASE("probe trigger: an unknown probe, and a role that the plan cannot have, are errors") {
  const auto problem_of = [](const fault& wrong) {
    auto what = one_purchase();
    what.faults.push_back(wrong);
    const auto problems = check_scenario(what);
    return problems.empty() ? std::string() : problems.front().message;
  };
  CHECK(problem_of(pause_on_probe("passivated", the_reporter)).empty());
  CHECK(problem_of(pause_on_probe("electon", 0)).ends_with("did you mean \"election\"?"));
  CHECK(problem_of(pause_on_probe("passivated", the_follower)).ends_with("set replicas"));
  CHECK(problem_of({.when = {.at = 1s}, .node = the_reporter, .what = crash_fault{}}).ends_with("requires on_probe"));
}

TEST_CASE("fault policy: the plan with its choices replays the run, also from a scenario file") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    CAPTURE(seed);
    auto what = purchase_with_failover();
    what.seed = seed;
    scripted_policy policy;
    const auto outcome = run_observed(what, &policy);
    CHECK(outcome.ok());  // otherwise run() has returned the replay itself
    CHECK(outcome.chosen_faults == policy.added);
    CHECK(std::ranges::any_of(policy.added, [](const fault& added) { return added.when.at.has_value(); }));
    CHECK(std::ranges::any_of(policy.added, [](const fault& added) { return added.when.on_probe.has_value(); }));
    CHECK(policy.cluster_texts.contains("follower follower leader"));

    what.faults.insert(what.faults.end(), policy.added.begin(), policy.added.end());
    const auto file = read_scenario(write_scenario(what, {}), "chosen.toml", hosted());
    REQUIRE(file.has_value());
    const auto replayed = draw(*file, seed);
    CHECK(replayed.faults == what.faults);
    CHECK(run_plan_here(replayed).hash == outcome.hash);
  }
}

TEST_CASE("fault policy: a violation is that of the plan with its choices") {
  auto what = one_purchase();
  what.expectations = {{"order/o1", "status", {"cancelled"}}};
  scripted_policy policy;
  policy.periodic_target = 0;
  const auto outcome = run_observed(what, &policy);
  CHECK_FALSE(outcome.ok());
  CHECK(outcome.chosen_faults == policy.added);
  what.faults = policy.added;
  CHECK(run_plan_here(what).hash == outcome.hash);
}

TEST_CASE("fault policy: a fault that no scenario could have is an error") {
  scripted_policy policy;
  const auto outcome = sim::run(one_purchase(), {.tracing = {}, .folder = {}, .feedback = false, .policy = &policy});
  REQUIRE_FALSE(outcome.has_value());
  CHECK(outcome.error().code == "plan_node");
}

}  // namespace sim_run_tests
