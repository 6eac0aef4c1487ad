#include <doctest/doctest.h>

#include <algorithm>

#include "runtime/replication/raft_group.hpp"
#include "tests/runtime/replication/cluster.hpp"

namespace bv::replication {
namespace {

using namespace std::chrono_literals;

/// Messages keep their order, as on a node's links: a heartbeat that arrives after the request to rest ends the rest.
cluster_conditions idle_group(std::uint64_t seed) {
  return {.seed = seed, .group = quick_group(), .links = {.delay = {1ms, 1ms}}, .may_rest = true};
}

bool all_rest(const cluster& world) {
  return std::ranges::all_of(world.servers, [](const auto& one) { return !one->up() || one->group->rests(); });
}

/// Three servers that have written something and rest.
void fall_asleep(cluster& world) {
  world.found(3);
  REQUIRE(world.await_leader());
  write(world, 10);
  REQUIRE(world.run_until([&] { return all_rest(world); }, 5s));
}

}  // namespace

TEST_CASE(
    "resting group: nothing is said for as long as it lasts, and the next proposal is committed by the same leader") {
  cluster world(idle_group(1));
  fall_asleep(world);
  const auto* const leader = world.leader();
  const auto term = leader->group->term();
  world.run_for(100ms);  // what was under way
  const auto said = world.messages;
  world.run_for(10min);
  CHECK(world.messages == said);
  CHECK(world.leader() == leader);
  REQUIRE(world.leader()->propose());
  CHECK(world.await_agreement(1s));
  CHECK(world.acknowledged == 11);
  CHECK(world.leader()->group->term() == term);
  CHECK(world.run_until([&] { return all_rest(world); }, 5s));
  sound(world);
}

TEST_CASE("resting group: a pause of the leader below a long election timeout causes no election") {
  auto conditions = idle_group(1);
  conditions.group.consensus.election_timeout_ms = 1000;
  cluster world(conditions);
  fall_asleep(world);
  const auto term = world.leader()->group->term();
  for (const auto& server : world.servers)
    if (!server->leads()) server->group->doubt_leader(200);
  world.run_for(10s);
  REQUIRE(world.leader() != nullptr);
  CHECK(world.leader()->group->term() == term);
  CHECK(all_rest(world));
}

TEST_CASE("resting group: a read makes sure of a majority first") {
  cluster world(idle_group(2));
  fall_asleep(world);
  std::optional<bool> sure;
  world.leader()->group->read_barrier([&](const result<storage::log_index>& outcome) { sure = outcome.has_value(); });
  CHECK(world.run_until([&] { return sure.has_value(); }, 1s));
  CHECK(sure == true);
  sound(world);
}

TEST_CASE("resting group: when the links with its leader are lost another leads") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    cluster world(idle_group(seed));
    fall_asleep(world);
    const auto lost = world.leader()->id;
    world.leader()->crash();
    world.run_for(1min);
    CHECK(world.leader() == nullptr);  // nobody has noticed
    world.tell_link(lost, false);
    CHECK(world.await_leader(1s));
    sound(world);
  }
}

TEST_CASE("resting group: a leader's node that is silent is given up by whoever is told so") {
  cluster world(idle_group(4));
  fall_asleep(world);
  const auto lost = world.leader()->id;
  world.leader()->crash();
  for (const auto& one : world.servers)
    if (one->id != lost) one->post([who = one.get()] { who->group->doubt_leader(200); });
  CHECK(world.await_leader(1500ms));
  sound(world);
}

TEST_CASE("resting group: a leader that has a follower behind goes on") {
  cluster world(idle_group(5));
  fall_asleep(world);
  const auto& leader = *world.leader();
  const auto behind = std::ranges::find_if(world.servers, [&](const auto& one) { return one.get() != &leader; });
  (*behind)->crash();
  write(world, 5);
  world.run_for(5s);
  CHECK_FALSE(leader.group->rests());
  (*behind)->start();
  CHECK(world.await_agreement());
  CHECK(world.run_until([&] { return all_rest(world); }, 5s));
  sound(world);
}

TEST_CASE("resting group: whoever did not hear that all was said wakes the others, and all rest again") {
  cluster world(idle_group(6));
  bool lost = false;
  world.passes = [&](const message& what) {
    const auto* const said = std::get_if<append_request>(&what.body);
    if (said == nullptr || !said->rests || lost) return true;
    lost = true;
    return false;
  };
  world.found(3);
  REQUIRE(world.await_leader());
  const auto term = world.leader()->group->term();
  CHECK(world.run_until([&] { return lost && all_rest(world); }, 10s));
  CHECK(world.leader()->group->term() == term);
  sound(world);
}

TEST_CASE("resting group: who has no vote finds a leader that rests, and gives up one that is gone") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    cluster world(idle_group(seed));
    fall_asleep(world);
    auto& guest = world.add_server();
    guest.start();
    REQUIRE(change(world, [&](raft_group& at, change_handler done) { at.add_learner(guest.id, std::move(done)); }));
    REQUIRE(world.run_until([&] { return all_rest(world); }, 5s));
    const auto leader = world.leader()->id;
    const auto leader_there = [&] { return guest.group->status().raft.leader; };
    REQUIRE(leader_there() == leader);

    // It alone was woken, as by a link that others have still.
    guest.group->doubt_leader();
    bool lost = false;
    CHECK_FALSE(world.run_until([&] { return lost = lost || leader_there() != leader; }, 3s));
    CHECK(world.run_until([&] { return all_rest(world); }, 5s));

    world.isolate(guest.id);
    guest.group->doubt_leader();
    CHECK(world.run_until([&] { return leader_there().value == 0; }, 1s));
    sound(world);
  }
}

}  // namespace bv::replication
