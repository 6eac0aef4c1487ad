// What nodes of a cluster say of their own health, on virtual time.
// covers: runtime/node/cluster_sight.cpp
#include <doctest/doctest.h>

#include <chrono>

#include "tests/sim/shop.hpp"
#include "tests/sim/world/shop_in_world.hpp"

namespace sim_world_tests {

using namespace bv;
using namespace bv::sim;
using namespace bv::sim::testing;
using namespace std::chrono_literals;

namespace {

plan four_nodes(std::uint64_t seed) {
  plan made{.hosted = hosted()};
  made.seed = seed;
  made.where.nodes = 4;
  made.where.replicas = 3;
  return made;
}

/// Four nodes of which three vote on a shard, so that each follows some without a vote. All are ready.
struct told_health : shop_in_world {
  explicit told_health(std::uint64_t seed) : shop_in_world(four_nodes(seed)) {
    for (std::size_t i = 0; i < 4; ++i) start(i);
    REQUIRE(all_ready());
    pass(5s);  // idle shards rest
    REQUIRE(all_ready());
  }
  std::string of(std::size_t number) {
    const auto now = node(number).actors().health();
    return now ? "ready" : now.error().code;
  }
  bool all_ready() {
    return world.run_until(world.time().now() + 1min, [&] {
      for (std::size_t i = 0; i < 4; ++i)
        if (of(i) != "ready") return false;
      return true;
    });
  }
  /// What commands at the last node, for many shards, are told within that time; empty: one was not answered.
  std::string told_within(duration time) {
    std::vector<receipt> asked;
    for (int i = 0; i < 20; ++i) asked.push_back(fill("SKU-" + std::to_string(i), 1, 3));
    pass(time);
    std::string all;
    for (const auto& one : asked) {
      if (!one->has_value()) return {};
      const auto said = (*one)->has_value() ? "done" : (*one)->error().code;
      if (all != said) all += said;
    }
    return all;
  }
};

constexpr std::uint64_t seeds = 5;

}  // namespace

TEST_CASE("health: who hears too few others says so within a second, and refuses at once what nobody can serve") {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    told_health here(seed);
    for (std::size_t i = 0; i < 3; ++i) here.node(i).crash(unsynced::lost);
    here.pass(1s);
    CHECK(here.of(3) == "no_majority");
    here.pass(2s);
    CHECK(here.told_within(10ms) == "no_leader");
    for (std::size_t i = 0; i < 3; ++i) here.start(i);
    CHECK(here.all_ready());
  }
}

TEST_CASE("health: that the others stand still is known as soon as that they are gone") {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    told_health here(seed);
    for (std::size_t i = 0; i < 3; ++i) here.node(i).pause_until(here.world.time().now() + 10s);
    here.pass(1s);
    CHECK(here.of(3) == "no_majority");
    here.pass(2s);
    CHECK(here.told_within(10ms) == "no_leader");
    CHECK(here.all_ready());
  }
}

TEST_CASE("health: the others stay ready when one node dies") {
  told_health here(1);
  here.node(3).crash(unsynced::lost);
  for (int i = 0; i < 200; ++i) {
    here.pass(10ms);
    for (std::size_t other = 0; other < 3; ++other) CHECK(here.of(other) == "ready");
  }
}

TEST_CASE(
    "health: a node that was removed is not ready within a second, and learns why when it calls the others anew") {
  namespace members = runtime::members;
  told_health here(1);
  std::optional<result<runtime::receipt>> said;
  here.node(0).ask({.entity = members::key(),
                    .command = members::contract::encode(members::command(members::remove{"n4", false})),
                    .from = {.source = runtime::origin::node}},
                   [&](result<runtime::receipt> one) { said = std::move(one); });
  REQUIRE(here.world.run_until(here.world.time().now() + 1min,
                               [&] { return !members::find(here.node(0).members()->state, "n4"); }));
  CHECK(said->has_value());
  here.pass(1s);
  CHECK(here.of(3) != "ready");
  for (std::size_t i = 0; i < 3; ++i) CHECK(here.of(i) == "ready");
  here.node(3).crash(unsynced::lost);
  here.start(3);
  here.pass(2s);
  CHECK(here.of(3) == "not_a_member");
}

}  // namespace sim_world_tests
