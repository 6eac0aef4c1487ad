// Copies of a log to a server without a vote: their limits, and a server that has dropped its log before.
#include "runtime/replication/copy_limits.hpp"

#include <doctest/doctest.h>

#include "storage/holdings/held_shards.hpp"
#include "tests/runtime/replication/cluster.hpp"

namespace bv::replication::copy_tests {

using namespace std::chrono_literals;

cluster_conditions limited_to(std::uint64_t bytes_per_s) {
  cluster_conditions conditions{.seed = 3, .group = quick_group()};
  conditions.group.copying = std::make_shared<copy_limits>(bytes_per_s);
  return conditions;
}

void add_learner(cluster& world, const replica& added) {
  REQUIRE(
      change(world, [&](raft_group& leader, change_handler done) { leader.add_learner(added.id, std::move(done)); }));
}

void promote(cluster& world, const replica& learner) {
  REQUIRE(world.await_agreement());
  REQUIRE(change(world, [&](raft_group& leader, change_handler done) { leader.promote(learner.id, std::move(done)); }));
}

void remove_voter(cluster& world, const replica& voter) {
  REQUIRE(change(world, [&](raft_group& leader, change_handler done) { leader.demote(voter.id, std::move(done)); }));
  REQUIRE(change(world, [&](raft_group& leader, change_handler done) { leader.remove(voter.id, std::move(done)); }));
}

void hand_over(cluster& world, const replica& heir) {
  REQUIRE(world.await_agreement());
  if (!heir.leads()) world.leader()->group->transfer(heir.id, [](const result<void>&) {});
  REQUIRE(world.run_until([&] { return heir.leads(); }, 5s));
  world.run_for(200ms);
}

void drop_log(cluster& world, replica& removed) {
  removed.crash();
  note_exclusion(*removed.store.log, {}, world.leader()->committed);
  REQUIRE(removed.store.log->drop_shard({}));
  removed.members = {};
  removed.start();
}

TEST_CASE("copy limits: two learners share the rate") {
  constexpr std::uint64_t rate = 10'000;
  cluster world(limited_to(rate));
  world.found(3);
  REQUIRE(world.await_leader());
  write(world, 300);
  const auto start = world.time.now();
  for (int i = 0; i < 2; ++i) {
    auto& learner = world.add_server();
    learner.start();
    add_learner(world, learner);
  }
  REQUIRE(world.await_agreement(60s));
  const std::chrono::duration<double> took = world.time.now() - start;
  CHECK(took > 4s);
  CHECK(static_cast<double>(world.with.group.copying->sent_bytes()) / took.count() ==
        doctest::Approx(rate).epsilon(0.15));
  sound(world);
}

TEST_CASE("copy limits: a voter catches up without a limit") {
  cluster world(limited_to(100));
  world.found(3);
  REQUIRE(world.await_leader());
  auto& voter = follower_of(world);
  voter.crash();
  write(world, 300);
  voter.start();
  CHECK(world.await_agreement(3s));
  CHECK(world.with.group.copying->sent_bytes() == 0);
}

TEST_CASE("copy limits: a full disk pauses only the copies of shards that are not held") {
  cluster world(limited_to(0));
  world.found(3);
  REQUIRE(world.await_leader());
  world.with.group.copying->is_disk_low = true;
  auto& learner = world.add_server();
  learner.store.log->write_cursor(storage::feed_cursor, {}, storage::event_offset{1});
  learner.start();
  add_learner(world, learner);
  write(world, 50);
  world.run_for(1s);
  CHECK(world.acknowledged == 50);
  CHECK(learner.durable_last() == storage::log_index{});
  world.with.group.copying->is_disk_low = false;
  CHECK(world.await_agreement());
}

TEST_CASE("group: a former lone voter does not elect itself while it copies the log again") {
  cluster world(limited_to(10'000));
  world.found(1);
  REQUIRE(world.await_leader());
  write(world, 200);
  auto &first = world.at(1), &second = world.add_server();
  second.start();
  add_learner(world, second);
  promote(world, second);
  hand_over(world, second);
  remove_voter(world, first);
  drop_log(world, first);
  const auto leaderships = first.leaderships;
  add_learner(world, first);
  REQUIRE(world.run_until([&] { return first.durable_last().value > 20; }, 10s));
  world.passes = [](const message&) { return false; };
  world.run_for(2s);
  first.crash();
  first.start();
  world.run_for(2s);
  CHECK(first.leaderships == leaderships);
  world.passes = {};
  promote(world, first);
  hand_over(world, first);
  sound(world);
}

TEST_CASE("group: a server that has dropped its log does not elect one that has not heard of its removal") {
  cluster world(limited_to(0));
  world.found(3);
  REQUIRE(world.await_leader());
  auto &kept = world.at(1), &emptied = world.at(2), &outdated = world.at(3);
  hand_over(world, kept);
  REQUIRE(world.await_agreement());
  outdated.crash();
  write(world, 20);
  remove_voter(world, outdated);
  remove_voter(world, emptied);
  drop_log(world, emptied);
  const auto leaderships = outdated.leaderships;
  world.passes = [&](const message& sent) { return sent.sender != kept.id.value && sent.receiver != kept.id.value; };
  outdated.start();
  world.run_for(5s);
  CHECK(outdated.leaderships == leaderships);
  sound(world);
}

}  // namespace bv::replication::copy_tests
