// A server that has dropped its log, and copies it again.
// covers: runtime/replication/raft_group_history.cpp runtime/replication/log_start.cpp
#include <doctest/doctest.h>

#include "tests/runtime/replication/cluster.hpp"

namespace bv::replication {
namespace {

using namespace std::chrono_literals;

/// Server 1 founds the group alone. Server 2 replaces it, and 1 then copies only the founding entry again.
void copy_first_entry_again(cluster& world) {
  world.found(1);
  REQUIRE(world.await_leader());
  write(world, 5);
  world.add_server().start();
  const server_id first{1}, second{2};
  REQUIRE(change(world, [&](raft_group& group, auto done) { group.add_learner(second, done); }));
  REQUIRE(change(world, [&](raft_group& group, auto done) { group.promote(second, done); }));
  REQUIRE(change(world, [&](raft_group& group, auto done) { group.transfer(second, done); }));
  REQUIRE(world.run_until([&] { return world.at(2).leads(); }, 5s));
  REQUIRE(change(world, [&](raft_group& group, auto done) { group.remove(first, done); }));
  world.run_for(100ms);

  auto& emptied = world.at(1);
  emptied.crash();
  note_exclusion(*emptied.store.log, {}, world.newest_committed());
  REQUIRE(emptied.store.log->drop_shard({}));
  emptied.committed = {};
  emptied.start();
  world.passes = [](const message& sent) {
    const auto* const request = std::get_if<append_request>(&sent.body);
    return request == nullptr || request->previous_index == 0 || request->entries.empty();
  };
  REQUIRE(change(world, [&](raft_group& group, auto done) { group.add_learner(first, done); }));
  REQUIRE(world.run_until([&] { return emptied.durable_last().value > 0; }, 5s));
  REQUIRE(emptied.durable_last().value == 1);
}

cluster_conditions one_entry_at_a_time() {
  auto group = quick_group();
  group.message_bytes_max = group.feed.chunk_bytes = 1;
  return {.group = group};
}

}  // namespace

TEST_CASE("group: a server that copies its log again does not lead in a configuration that it has left") {
  cluster world(one_entry_at_a_time());
  copy_first_entry_again(world);
  auto& emptied = world.at(1);
  const auto leaderships = emptied.leaderships;
  world.at(2).crash();
  world.run_for(2s);
  emptied.crash();
  emptied.start();
  world.run_for(2s);
  CHECK(emptied.leaderships == leaderships);

  world.passes = nullptr;
  world.at(2).start();
  REQUIRE(world.await_leader());
  CHECK(change(world, [](raft_group& group, auto done) { group.promote(server_id{1}, done); }));
  CHECK(world.await_agreement());
  sound(world);
}

TEST_CASE("group: such a server grants no vote until it has the entry at which it was excluded") {
  cluster world(one_entry_at_a_time());
  copy_first_entry_again(world);
  world.at(2).crash();
  world.run_for(2s);
  bool has_responded = false;
  world.passes = [&](const message& sent) {
    has_responded = has_responded || std::holds_alternative<vote_answer>(sent.body);
    return false;
  };
  vote_request request;
  request.term = request.last_term = request.last_index = 100;
  world.at(1).group->receive({0, 3, 1, request});
  world.run_for(100ms);
  CHECK_FALSE(has_responded);
}

}  // namespace bv::replication
