// covers: runtime/replicas/shard_replica_quarantine.cpp runtime/replication/raft_group_history.cpp
#include <doctest/doctest.h>

#include <chrono>

#include "runtime/replication/log_start.hpp"
#include "tests/runtime/member_world.hpp"

namespace bv::test::divergence {

using namespace std::chrono_literals;
using storage::log_index;

log_index log_end(const seat& node) { return node.store.log->bounds(only_shard).last; }
bool is_quarantined(const seat& node) { return node.integrity->is_quarantined(); }

/// Commits `count` commands on all running nodes.
void commit_commands(member_world& world, int count) {
  world.settle();
  world.add(world.leader(), count);
  world.settle();
}

/// Keeps the commit index and the derived data, which a crash may lose.
void shut_down(seat& node) {
  REQUIRE(node.store.close());
  node.crash();
}

/// Puts an old copy of a stopped node's disk back.
void roll_back(seat& node, log_index last, const storage::hard_state& state) {
  auto store = storage::open_memory_store(node.disk, {.catches_up = false, .rebuilds = true}).value();
  REQUIRE(store.log->truncate_suffix(only_shard, last.next()));
  REQUIRE(store.log->write_hard_state(only_shard, state));
  REQUIRE(store.close());
}

/// Gives a stopped node's batch another stamp, as if the node had written it alone in the same term.
void rewrite_batch(seat& node, std::uint64_t index) {
  REQUIRE(node.disk.tamper(only_shard, log_index{index}, [&](bytes& data) {
    auto batch = storage::batch_reader::open(data).value();
    storage::batch_builder builder(batch.index(), batch.first_offset());
    storage::record_view record;
    std::vector<storage::event_view> events;
    while (batch.next(record, events).value()) builder.add(record, events);
    data = std::move(builder).finish(batch.term(), batch.written_at() + duration(node.id.value));
  }));
  auto store = storage::open_memory_store(node.disk, {.catches_up = false}).value();
  store.log->write_cursor("replication/digest/index", only_shard, {});  // an older version has no checkpoint
  REQUIRE(store.close());
}

void expect_only_quarantined(member_world& world, const seat& diverged) {
  REQUIRE(world.run_until([&] { return is_quarantined(diverged); }));
  world.run_for(20s);
  for (const auto& node : world.seats) {
    CHECK(is_quarantined(*node) == (node->id == diverged.id));
    CHECK(node->integrity->status().shards_disputed == 0);
  }
  world.add(world.leader(), 1);
}

TEST_CASE("divergence: a replica keeps the entries that a rolled-back majority has lost, and is quarantined for good") {
  for (const int newer_commands : {0, 9, 10, 40})
    for (const bool reuses_term : {false, true}) {
      CAPTURE(newer_commands);
      CAPTURE(reuses_term);
      member_world world(3, forgetful());
      commit_commands(world, 3);
      auto& holder = world.leader();
      auto& absent = world.other_than(holder);
      shut_down(absent);
      auto& copied = world.other_than(holder);
      const auto copied_end = log_end(copied);
      const auto copied_state = copied.store.log->read_hard_state(only_shard).value();
      if (reuses_term) {
        shut_down(holder);
        holder.start();
      }
      commit_commands(world, 10);
      const auto held_end = log_end(holder);
      shut_down(holder);
      shut_down(copied);
      roll_back(copied, copied_end, copied_state);
      copied.start();
      absent.start();
      commit_commands(world, newer_commands);
      holder.start();
      expect_only_quarantined(world, holder);

      holder.crash();
      copied.crash();
      holder.start();
      world.run_for(5s);
      CHECK(holder.started.value().error().code == "replica_diverged");
      CHECK(log_end(holder) == held_end);
      CHECK(holder.replica().taken_in() == held_end);
      CHECK_FALSE(absent.serves());  // it would need the holder's vote
    }
}

TEST_CASE("divergence: an old difference quarantines only its replica, whichever node leads") {
  for (const int commands : {10, static_cast<int>(storage::log_digest::start_batches_max) + 10})
    for (std::uint64_t diverged = 1; diverged <= 3; ++diverged) {
      member_world world;
      commit_commands(world, commands);
      for (const auto& node : world.seats) shut_down(*node);
      rewrite_batch(world.at(diverged), 5);
      for (const auto& node : world.seats) node->start();
      expect_only_quarantined(world, world.at(diverged));
    }
}

TEST_CASE("divergence: two replicas that differ commit nothing until the third decides") {
  member_world world;
  commit_commands(world, 10);
  for (const auto& node : world.seats) shut_down(*node);
  rewrite_batch(world.at(1), 5);
  for (const std::uint64_t id : {1, 2}) world.at(id).start();
  world.run_for(10s);
  for (const std::uint64_t id : {1, 2}) {
    CHECK(world.at(id).integrity->status().shards_disputed == 1);
    CHECK(world.at(id).led.empty());
  }
  world.at(3).start();
  expect_only_quarantined(world, world.at(1));
}

TEST_CASE("divergence: three histories are a dispute, and quarantine no replica") {
  member_world world;
  commit_commands(world, 10);
  for (const auto& node : world.seats) shut_down(*node);
  for (const auto& node : world.seats) rewrite_batch(*node, 5);
  for (const auto& node : world.seats) node->start();
  world.run_for(10s);
  for (const auto& node : world.seats) CHECK(node->integrity->status().shards_disputed == 1);
}

TEST_CASE("divergence: the subscription cursors of a diverged peer are taken back") {
  member_world world;
  commit_commands(world, 10);
  auto& diverged = world.other_than(world.leader());
  shut_down(diverged);
  auto& follower = world.other_than(world.leader());
  rewrite_batch(diverged, 5);
  diverged.start();
  follower.member().on_frame(world.leader().id, runtime::frames::cursor{"mail", 4});
  follower.member().on_frame(diverged.id, runtime::frames::cursor{"mail", 40});
  expect_only_quarantined(world, diverged);
  CHECK(follower.store.log->read_cursor("mail", only_shard)->value == 4);
}

TEST_CASE("divergence: a follower on an old copy of its disk catches up with an idle leader") {
  member_world world;
  commit_commands(world, 10);
  auto& follower = world.other_than(world.leader());
  const auto state = follower.store.log->read_hard_state(only_shard).value();
  shut_down(follower);
  roll_back(follower, log_index{5}, state);
  follower.start();
  world.settle();
  CHECK_FALSE(is_quarantined(follower));
}

}  // namespace bv::test::divergence
