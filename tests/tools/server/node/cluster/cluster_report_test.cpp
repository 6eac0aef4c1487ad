// covers: tools/server/node/cluster/cluster_progress.cpp tools/server/node/cluster/placement_facts.cpp
// covers: tools/server/node/cluster/placement_report.cpp
#include "tools/server/node/cluster/cluster_report.hpp"

#include <doctest/doctest.h>

#include <boost/json.hpp>
#include <string>

#include "tools/server/node/cluster/cluster_progress.hpp"
#include "tools/server/node/cluster/placement_report.hpp"

namespace node_tests {

using namespace bv;
using namespace bv::tools;
using namespace std::chrono_literals;

namespace {

/// Nodes a, b and c, that are well, and two shards, that a leads.
runtime::cluster_status three_nodes() {
  runtime::membership::view view{.version = 5, .state = {.cluster = 7, .replicas = 3}};
  runtime::cluster_status seen;
  for (std::uint64_t id = 1; id <= 3; ++id) {
    const std::string name(1, static_cast<char>('a' + id - 1));
    view.state.nodes.push_back({.id = id, .name = name, .address = name + ":1"});
    seen.nodes.push_back({.node = runtime::node_id{id},
                          .name = name,
                          .address = name + ":1",
                          .self = id == 1,
                          .reached = true,
                          .lives = true,
                          .answers = true,
                          .tells = true});
  }
  for (int i = 0; i < 2; ++i) {
    view.state.shards.push_back({.voters = {1, 2, 3}, .revision = 0, .settled = true});
    seen.shards.push_back(
        {.leader = runtime::node_id{1}, .followers = {{runtime::node_id{2}, true, 0}, {runtime::node_id{3}, true, 9}}});
  }
  seen.members = std::make_shared<const runtime::membership::view>(std::move(view));
  return seen;
}

std::string problems_of(const runtime::cluster_status& seen) {
  std::string all;
  const auto told = cluster_report(seen);
  for (const auto& one : told.at("problems").as_array()) (all += one.as_string()) += "; ";
  return all;
}

}  // namespace

TEST_CASE("cluster report: of a cluster that is well nothing is wrong, though a follower is a little behind") {
  const auto told = cluster_report(three_nodes());
  CHECK(told.at("problems").as_array().empty());
  CHECK(told.at("led").to_number<int>() == 2);
  const auto& c = told.at("nodes").at(2);
  CHECK(c.at("health") == "ok");
  CHECK(c.at("entries_behind").to_number<int>() == 9);
}

TEST_CASE("cluster report: a node that is not ready says why, whatever its links are like") {
  auto seen = three_nodes();
  seen.nodes[2].unready_code = "disk_full";
  seen.nodes[2].unready = "no space is left";
  CHECK(cluster_report(seen).at("nodes").at(2).at("health") == "disk_full");
  CHECK(problems_of(seen) == "node c is not ready: no space is left; ");
}

TEST_CASE("cluster report: who is gone, who hangs, and that nobody leads") {
  auto seen = three_nodes();
  for (auto& one : seen.shards) one = {};
  seen.nodes[1].reached = seen.nodes[1].lives = seen.nodes[1].answers = seen.nodes[1].tells = false;
  seen.nodes[2].answers = seen.nodes[2].tells = false;
  CHECK_FALSE(cluster_report(seen).at("nodes").at(1).as_object().contains("entries_behind"));  // nobody knows
  CHECK(problems_of(seen) == "0 of 2 shards have a leader; node b can't be reached; node c does not respond; ");
}

TEST_CASE("cluster report: a node that leaves may be gone already, and one of an earlier version says nothing") {
  auto seen = three_nodes();
  seen.nodes[1].standing = runtime::members::standing::leaving;
  seen.nodes[1].reached = seen.nodes[1].lives = seen.nodes[1].answers = seen.nodes[1].tells = false;
  seen.nodes[2].tells = false;
  CHECK(problems_of(seen).empty());
  CHECK(cluster_report(seen).at("nodes").at(1).at("health") == "unreachable");
  CHECK(cluster_report(seen).at("nodes").at(2).at("health") == "unknown");
}

TEST_CASE("cluster progress: a follower that gets on counts, one that falls further behind does not") {
  cluster_progress moves;
  cluster_progress::instant now{1h};
  auto seen = three_nodes();
  CHECK_FALSE(moves.stuck(seen, now));
  for (int i = 0; i < 10; ++i) {
    --seen.shards[0].followers[1].entries_behind;
    CHECK_FALSE(moves.stuck(seen, now += 50s));
    if (seen.shards[0].followers[1].entries_behind == 0) break;
  }
  seen.shards[0].followers[1].entries_behind = 100;
  CHECK_FALSE(moves.stuck(seen, now += 50s));
  seen.shards[0].followers[1].entries_behind = 90;  // it was nearer before
  CHECK(moves.stuck(seen, now += 10s));
  auto changed = *seen.members;
  ++changed.version;
  seen.members = std::make_shared<const runtime::membership::view>(std::move(changed));
  CHECK_FALSE(moves.stuck(seen, now));
}

TEST_CASE("cluster report: a shard is hot by its leader's rate, and a node without facts holds nothing known") {
  placement_survey seen{three_nodes()};
  seen.nodes[1] = decode_placement(encode_placement({.held = {{0, {100, 50}}, {1, {200, 20}}}})).value();
  seen.nodes[2] = {.held = {{0, {100, 1}}}};
  const boost::json::value report = cluster_report(seen);
  CHECK(report.at_pointer("/shards/0/hot") == true);
  CHECK(report.at_pointer("/shards/1/hot") == false);
  CHECK(report.at_pointer("/shards/0/holders") == boost::json::array{"a", "b"});
  CHECK(report.at_pointer("/nodes/0/log_bytes") == 300);
  CHECK_FALSE(report.at_pointer("/nodes/2").as_object().contains("held"));
  CHECK_FALSE(are_copies_in_place(seen));
}

TEST_CASE("cluster report: zones that differ only in case get a warning") {
  auto state = three_nodes().members->state;
  state.nodes[0].zone = "east";
  state.nodes[1].zone = "West";
  state.nodes[2].zone = "East";
  CHECK(zone_warnings(state) ==
        std::vector<std::string>{"the zones East and east differ only in case, but count as two"});
}

TEST_CASE("cluster report: a settled shard of a partial cluster has no move, although its leader's report is older") {
  auto seen = three_nodes();
  auto view = *seen.members;
  view.state.partial = true;
  view.state.shards[1].settled = false;
  seen.members = std::make_shared<const runtime::membership::view>(std::move(view));
  for (auto& shard : seen.shards)
    shard.followers = {{runtime::node_id{1}, true, 0}, {runtime::node_id{2}, true, 0}, {runtime::node_id{3}, false, 0}};
  const auto moves = moves_of(seen);
  REQUIRE(moves.size() == 1);
  CHECK(moves[0].shard == 1);
}

TEST_CASE("cluster report: a shard with one copy left is saved by a backup as it is") {
  auto seen = three_nodes();
  auto view = *seen.members;
  view.state.partial = true;
  seen.members = std::make_shared<const runtime::membership::view>(std::move(view));
  seen.nodes[1].lives = seen.nodes[2].lives = false;
  seen.shards[0].leader = {};
  const auto checked = check_not_last_copy(seen, "b");
  REQUIRE_FALSE(checked);
  CHECK(describe(checked.error()).ends_with("`bv admin backup --as-is`"));
}

TEST_CASE("cluster report: a change is refused if a node has no room for its new shards") {
  placement_survey seen{three_nodes()};
  auto view = *seen.cluster.members;
  const auto planned = view.state;
  view.state.partial = true;
  view.state.shards[0].voters = {1};
  seen.cluster.members = std::make_shared<const runtime::membership::view>(view);
  seen.nodes[1] = {.held = {{0, {1000, 0}}}};
  seen.nodes[2] = {.disk_bytes = 10'000, .free_bytes = 2000};
  CHECK(check_room(seen, planned));
  seen.nodes[2].free_bytes = 1999;
  CHECK(check_room(seen, planned).error().code == "no_room");
}

}  // namespace node_tests
