// The controller runs in the simulator's region scenarios and in tests/e2e/region_test.py.
// covers: runtime/region/control/controller*.cpp runtime/region/control/status.cpp
#include <doctest/doctest.h>

#include "include/bitvelocity/testing.hpp"
#include "runtime/region/control/decision.hpp"
#include "runtime/region/control/operations.hpp"
#include "runtime/region/control/record.hpp"
#include "runtime/region/control/situation.hpp"

namespace bv::runtime::region {
namespace {

/// Two healthy regions of three nodes, as a.west sees them.
struct six_nodes {
  six_nodes() {
    for (const std::string region : {"east", "west"})
      for (const auto* node : {"a", "b", "c"})
        nodes[link_name(node, region)] = {
            .region = region,
            .node = node,
            .role = region == "east" ? role::primary : role::follower,
            .ready = true,
            .follow_state = static_cast<std::uint8_t>(region == "east" ? follow_state{} : follow_state::following),
            .closed_ns = 1,
            .members = {"a", "b", "c"}};
  }
  situation now() {
    others.clear();
    for (const auto& [name, node] : nodes)
      if (name != self) others.push_back({link_id(name), name, node});
    return {state, nodes.at(self), others};
  }
  std::string rejection(operation_kind kind, bool force = false) {
    const auto plan = plan_operation({kind, force}, now());
    return plan ? "" : plan.error().code;
  }
  void open(operation_kind kind) {
    state.handover = {.id = 5, .kind = kind, .node = self};
    for (auto& [name, node] : nodes) node.handover = state.handover;
  }
  void detach(const std::string& name, std::vector<std::uint64_t> applied) {
    nodes.at(name).detached = true;
    nodes.at(name).applied = std::move(applied);
  }

  std::string self = "a.west";
  stored state{.region = "west", .role = role::follower};
  std::map<std::string, standing> nodes;
  std::vector<peer> others;
};

}  // namespace

TEST_CASE_FIXTURE(six_nodes, "region rules: a promotion's plan has the notices of the aggregate types") {
  const std::vector<std::string_view> notices{"Tickets are held."};
  CHECK(plan_operation({operation_kind::promote, true}, now(), notices).value().steps.at(2) == notices[0]);
}

TEST_CASE_FIXTURE(six_nodes, "region rules: both regions show the missing members, and whether a promotion can work") {
  SUBCASE("the follower") {}
  SUBCASE("the primary") { self = "a.east"; }
  nodes.erase("c.west");
  CHECK(status_of(now(), {}, true).nodes.at(5).missing);
  CHECK(status_of(now(), {}, true).promotion_obstacle.code.empty());
  nodes.at("b.west").closed_ns = 0;
  CHECK(status_of(now(), {}, true).promotion_obstacle.code == "region_not_following");
  nodes.erase("b.west");
  CHECK(status_of(now(), {}, true).promotion_obstacle.code == "no_majority");
}

TEST_CASE_FIXTURE(six_nodes, "region rules: a switch needs every member of the primary and most of the follower") {
  CHECK(rejection(operation_kind::switch_over).empty());
  nodes.erase("c.west");
  CHECK(rejection(operation_kind::switch_over).empty());
  nodes.at("b.west").follow_state = static_cast<std::uint8_t>(follow_state::catching_up);
  CHECK(rejection(operation_kind::switch_over) == "region_not_following");
  nodes.erase("c.east");
  CHECK(rejection(operation_kind::switch_over) == "region_node_down");
}

TEST_CASE_FIXTURE(six_nodes, "region rules: a promotion needs a majority, and --force while the primary is writable") {
  CHECK(rejection(operation_kind::promote) == "region_primary_alive");
  CHECK(rejection(operation_kind::promote, true).empty());
  CHECK(rejection(operation_kind::rejoin) == "region_wrong_role");
  for (const auto* name : {"a.east", "b.east", "c.east", "c.west"}) nodes.erase(name);
  CHECK(rejection(operation_kind::promote).empty());
  CHECK(rejection(operation_kind::reseed) == "region_node_down");
  nodes.at("b.west").closed_ns = 0;
  CHECK(rejection(operation_kind::promote) == "region_not_following");
  nodes.at("b.west").applied = {0};  // the cut of a log without records
  CHECK(rejection(operation_kind::promote).empty());
  nodes.erase("b.west");
  CHECK(rejection(operation_kind::promote, true) == "no_majority");
}

TEST_CASE_FIXTURE(six_nodes, "region rules: a running operation is continued, and only a promotion replaces it") {
  open(operation_kind::switch_over);
  CHECK(plan_operation({operation_kind::switch_over}, now()).value_or(operation_plan{}).id == 5);
  CHECK(rejection(operation_kind::reseed) == "region_busy");
  CHECK(rejection(operation_kind::promote, true).empty());
  const auto shown = to_json(status_of(now(), {}, true));
  CHECK(shown.find(R"("operation":{"id":5,"kind":"switch","state":"running","node":"a.west","step":"fencing")") !=
        std::string::npos);
}

TEST_CASE_FIXTURE(six_nodes, "region rules: the promoted cut is the greatest that a majority has") {
  open(operation_kind::promote);
  detach("a.west", {4, 7});
  CHECK_FALSE(has_promotable_cut(now(), false));
  detach("b.west", {4, 6});
  CHECK_FALSE(has_promotable_cut(now(), false));
  detach("b.west", {4, 7});
  CHECK(has_promotable_cut(now(), false));
  CHECK_FALSE(has_promotable_cut(now(), true));
  detach("c.west", {5, 7});
  CHECK(has_promotable_cut(now(), false));
  CHECK_FALSE(has_promotable_cut(now(), true));
  detach("b.west", {5, 7});
  CHECK_FALSE(has_promotable_cut(now(), false));
  detach("a.west", {5, 7});
  CHECK(has_promotable_cut(now(), true));
  nodes.at("b.west").handover.id = nodes.at("c.west").handover.id = 4;
  CHECK_FALSE(has_promotable_cut(now(), false));
}

TEST_CASE_FIXTURE(six_nodes, "region rules: a node whose cut is unknown may have as much as any other") {
  open(operation_kind::promote);
  detach("a.west", {4, 7});
  detach("b.west", {9, 7});
  CHECK(has_promotable_cut(now(), false));  // at the same time, the further batches have no records
  nodes.at("b.west").closed_ns = nodes.at("a.west").closed_ns + 1;
  CHECK_FALSE(has_promotable_cut(now(), false));
  SUBCASE("until it reports less") { detach("c.west", {3, 7}); }
  SUBCASE("until the lagging node has caught up") { detach("a.west", {9, 7}); }
  CHECK(has_promotable_cut(now(), false));
}

TEST_CASE_FIXTURE(six_nodes, "region rules: a switch's final cut waits until all members have restarted as fenced") {
  self = "a.east";
  state = {.region = "east", .role = role::fenced};
  open(operation_kind::switch_over);
  for (const auto* name : {"a.east", "b.east", "c.east"}) nodes.at(name).role = role::fenced;
  CHECK(unfenced_members(now()).empty());
  nodes.at("b.east").handover.id = 4;
  nodes.at("c.east").ready = false;
  CHECK(unfenced_members(now()) == std::vector<std::string>{"b", "c"});
}

TEST_CASE("region rules: a primary is fenced while a handover is open, and for good by a promotion") {
  stored state{.region = "east", .role = role::primary};
  standing west{.region = "west", .handover = {.id = 5}};
  CHECK(adopt(state, west));
  CHECK(role_by_record(state) == role::fenced);
  const auto stale = west;
  west.handover.state = operation_state::failed;
  CHECK(adopt(state, west));
  CHECK_FALSE(adopt(state, stale));
  CHECK(role_by_record(state) == role::primary);

  west.handover = {.id = 6, .state = operation_state::done};
  west.record_epoch = 9;
  CHECK_FALSE(adopt(state, west));
  west.record = {{.epoch = 9, .region = "west"}};
  CHECK(adopt(state, west));
  CHECK(role_by_record(state) == role::fenced);
  CHECK(state.handover.state == operation_state::running);
  CHECK_FALSE(rejoin_wanted(state));
  state.record.back().planned = true;
  CHECK(rejoin_wanted(state));
}

TEST_CASE("region rules: all nodes make the same charter, with new IDs in each epoch and role") {
  const frames::charter members{.replicas = 3, .founders = {{1, "b", "b:1"}, {2, "a", "a:1"}}};
  const frames::charter reversed{.replicas = 3, .founders = {members.founders[1], members.founders[0]}};
  const auto made = make_charter(members, 4, role::primary, 9);
  CHECK(made == make_charter(reversed, 4, role::primary, 9));
  CHECK(made.founders.at(0).node != made.founders.at(1).node);
  CHECK(made.founders.at(0).node != make_charter(members, 4, role::primary, 10).founders.at(0).node);
  CHECK(made.cluster != make_charter(members, 4, role::follower, 9).cluster);
}

TEST_CASE("region rules: an operation is promoted or aborted, never both") {
  const entity_key key;
  const test::known_facts facts;
  decision::state current;
  const auto send = [&](const decision::command& cmd) {
    for (const auto& event :
         decide(current, cmd, {{}, key, 0, {}, {}, 0, facts}).value_or(std::vector<decision::event>{}))
      evolve(current, event);
  };
  send(decision::abort{5});
  send(decision::promote{4, "older"});
  send(decision::promote{5, "aborted"});
  send(decision::promote{6, "first"});
  send(decision::promote{6, "second"});
  send(decision::abort{6});
  CHECK(current == decision::state{"first", 5});
}

}  // namespace bv::runtime::region
