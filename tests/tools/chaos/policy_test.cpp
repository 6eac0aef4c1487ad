#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/chaos/fault_chooser.hpp"
#include "tools/chaos/stop_condition.hpp"

namespace bv::chaos {
namespace {

using observations = std::vector<node_observation>;
constexpr int choices_per_case = 400;

/// Three ready nodes and one shard, which `a` leads in term 1.
observations healthy_nodes() {
  observations nodes;
  for (const char* name : {"a", "b", "c"}) {
    auto& node = nodes.emplace_back();
    node.name = name;
    node.ready = true;
    node.view.shards.push_back({"a", 1, 100});
  }
  return nodes;
}

observations with_killed(observations nodes, std::size_t node) {
  nodes[node].fault = fault_kind::kill;
  nodes[node].ready = false;
  nodes[node].view.shards.clear();
  return nodes;
}

std::string state_text(const observations& nodes) { return sim::abstract_state(cluster_state_of(nodes, 1)); }

/// Knows only the state of `nodes`, in which `best` has the highest value.
sim::policy policy_preferring(std::string_view best, const observations& nodes) {
  sim::policy::table rows;
  auto& values = rows[state_text(nodes)];
  for (std::size_t action = 0; action < values.size(); ++action)
    values[action].value = sim::policy_actions[action].name == best ? 0.9F : 0.1F;
  return sim::policy(std::move(rows));
}

schedule_options lab_with_all_faults() {
  return {.kinds = {fault_kind::kill, fault_kind::pause, fault_kind::partition, fault_kind::one_way, fault_kind::loss,
                    fault_kind::delay, fault_kind::disk_full},
          .small_disk_node = 2,
          .shards = 1};
}

std::vector<planned_fault> faults_chosen(const sim::policy& table, const observations& nodes,
                                         const schedule_options& options = lab_with_all_faults()) {
  fault_chooser chooser(table, options);
  std::vector<planned_fault> faults;
  for (int i = 0; i < choices_per_case; ++i)
    if (const auto chosen = chooser.choose(nodes)) faults.push_back(chosen->planned);
  return faults;
}

std::set<fault_kind> kinds_among(const std::vector<planned_fault>& faults) {
  std::set<fault_kind> kinds;
  for (const auto& fault : faults) kinds.insert(fault.kind);
  return kinds;
}

TEST_CASE("chaos policy: the state names the roles, and a follower lags only by many events") {
  auto nodes = healthy_nodes();
  CHECK(state_text(nodes) == "follower follower leader");
  nodes[1].view.shards[0].last_offset = 99;
  nodes[2].view.shards[0].last_offset = 120;
  CHECK(state_text(nodes) == "follower follower leader");
  nodes[1].view.shards[0].last_offset = 100 - sim::lagging_entries_min;
  CHECK(state_text(nodes) == "follower lagging leader");
  nodes[2].ready = false;
  CHECK(state_text(nodes) == "lagging leader unready");
}

TEST_CASE("chaos policy: a shard has no leader while its followers still name a killed one") {
  CHECK(state_text(with_killed(healthy_nodes(), 0)) == "down follower follower, leaderless");
}

TEST_CASE("chaos policy: a paused node leads until another one leads a later term") {
  auto nodes = healthy_nodes();
  nodes[0].fault = fault_kind::pause;
  CHECK(state_text(nodes) == "follower follower paused");
  CHECK(shards_led_by(nodes, 0).size() == 1);
  nodes[1].view.shards[0] = {"b", 2, 100};
  CHECK(state_text(nodes) == "follower leader paused");
  CHECK(shards_led_by(nodes, 0).empty());
}

TEST_CASE("chaos policy: the state tells whether the isolated node leads, and packet loss isolates none") {
  auto nodes = healthy_nodes();
  nodes[1].fault = fault_kind::one_way;
  CHECK(state_text(nodes) == "follower isolated leader");
  nodes[1].fault = fault_kind::loss;
  CHECK(state_text(nodes) == "follower follower leader");
  nodes[0].fault = fault_kind::partition;
  CHECK(state_text(nodes) == "follower follower isolated_leader");
  nodes[2].view.shards[0] = {"c", 2, 100};
  CHECK(state_text(nodes) == "follower isolated leader");
}

TEST_CASE("chaos policy: the best action is chosen in most decisions, for a node in its role") {
  struct expectation {
    const char* action;
    fault_kind kind;
    bool on_leader, inbound;
  };
  const auto nodes = healthy_nodes();
  for (const auto& expected : {expectation{"crash_leader", fault_kind::kill, true, false},
                               expectation{"pause_follower", fault_kind::pause, false, false},
                               expectation{"isolate_leader", fault_kind::partition, true, false},
                               expectation{"cut_inbound_follower", fault_kind::one_way, false, true},
                               expectation{"cut_outbound_leader", fault_kind::one_way, true, false},
                               expectation{"lose_follower", fault_kind::loss, false, false},
                               expectation{"delay_leader", fault_kind::delay, true, false},
                               expectation{"disk_full_follower", fault_kind::disk_full, false, false}}) {
    const std::string action = expected.action;
    CAPTURE(action);
    const auto faults = faults_chosen(policy_preferring(action, nodes), nodes);
    const auto matching = std::ranges::count_if(faults, [&](const planned_fault& fault) {
      return fault.kind == expected.kind && (fault.node == 0) == expected.on_leader &&
             fault.inbound == expected.inbound && fault.lasts.count() > 0;
    });
    CHECK(matching > choices_per_case * 8 / 10);
  }
  CHECK(faults_chosen(policy_preferring("wait", nodes), nodes).size() < std::size_t{choices_per_case / 5});
}

TEST_CASE("chaos policy: a table that prefers waiting still injects faults") {
  const auto nodes = healthy_nodes();
  const auto table = policy_preferring("wait", nodes);
  fault_chooser chooser(table, lab_with_all_faults());
  std::uint32_t waits = 0, most_waits = 0;
  for (int i = 0; i < choices_per_case; ++i) {
    waits = chooser.choose(nodes) ? 0 : waits + 1;
    most_waits = std::max(most_waits, waits);
  }
  CHECK(most_waits == fault_chooser::consecutive_waits_max);
}

TEST_CASE("chaos policy: only the permitted kinds are chosen, whatever the table prefers") {
  const auto nodes = healthy_nodes();
  auto options = lab_with_all_faults();
  options.kinds = {fault_kind::kill, fault_kind::pause};
  const std::set<fault_kind> permitted(options.kinds.begin(), options.kinds.end());
  for (const char* best : {"isolate_leader", "clock_leader"})
    CHECK(kinds_among(faults_chosen(policy_preferring(best, nodes), nodes, options)) == permitted);
}

TEST_CASE("chaos policy: faults overlap on different nodes, up to a majority, with one network fault") {
  const sim::policy empty{};
  auto nodes = healthy_nodes();
  nodes[0].fault = fault_kind::delay;
  const auto faults = faults_chosen(empty, nodes);
  const std::set<fault_kind> without_network{fault_kind::kill, fault_kind::pause, fault_kind::disk_full};
  CHECK(kinds_among(faults) == without_network);
  CHECK(std::ranges::count(faults, std::size_t{0}, &planned_fault::node) == 0);
  CHECK(faults_chosen(empty, with_killed(nodes, 1)).empty());
}

TEST_CASE("chaos policy: only the small disk fills up, and only while its node is ready") {
  auto nodes = healthy_nodes();
  const auto faults = faults_chosen(policy_preferring("disk_full_leader", nodes), nodes);
  CHECK(kinds_among(faults).contains(fault_kind::disk_full));
  for (const auto& fault : faults)
    if (fault.kind == fault_kind::disk_full) CHECK(fault.node == 2);
  nodes[2].ready = false;
  CHECK_FALSE(
      kinds_among(faults_chosen(policy_preferring("disk_full_leader", nodes), nodes)).contains(fault_kind::disk_full));
}

TEST_CASE("chaos policy: decisions in unknown states are counted, and those without a choice are not") {
  const auto nodes = healthy_nodes();
  const auto table = policy_preferring("wait", nodes);
  fault_chooser chooser(table, lab_with_all_faults());
  chooser.choose(nodes);
  chooser.choose(with_killed(nodes, 0));
  chooser.choose(with_killed(with_killed(nodes, 0), 1));
  CHECK(chooser.decisions() == 2);
  CHECK(chooser.known_decisions() == 1);
}

TEST_CASE("chaos policy: a run stops at its limits, and an outage counts from the last response") {
  using std::chrono::seconds;
  const stop_limits limits{.time = seconds(60), .outage = seconds(10), .faults = 5};
  stop_condition condition(limits);
  CHECK(condition.check(seconds(9), 0, 0) == stop_reason::none);
  CHECK(condition.check(seconds(20), 4, 1) == stop_reason::none);
  CHECK(condition.check(seconds(29), 4, 1) == stop_reason::none);
  CHECK(condition.check(seconds(30), 5, 1) == stop_reason::outage);
  CHECK(stop_condition(limits).check(seconds(1), 5, 1) == stop_reason::faults);
  CHECK(stop_condition(limits).check(seconds(60), 0, 1) == stop_reason::time);
  CHECK(stop_condition(limits).check(seconds(1), 0, responses_max) == stop_reason::responses);
}

}  // namespace
}  // namespace bv::chaos
