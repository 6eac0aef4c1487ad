// covers: runtime/shards/commit_pipeline.cpp
// covers: runtime/entities/live_entities.cpp
// covers: runtime/shards/shard_commit.cpp
// covers: runtime/shards/shard_log.cpp
// covers: runtime/shards/shard_record.cpp
#include <doctest/doctest.h>

#include "base/schema/ordinal.hpp"
#include "runtime/log/interest_in.hpp"
#include "tests/runtime/shard_world.hpp"

using namespace bv;
using namespace bv::test;
using std::chrono::hours;
using std::chrono::minutes;

TEST_CASE("shard: an answer leaves when its events are durable and not before") {
  shard_world world;
  const auto answer = world.send("a", counter::add{5});
  CHECK_FALSE(answer->has_value());
  CHECK(world.disk.queued() == 1);
  world.settle();
  CHECK(receipt_of(answer).version == 1);
  CHECK(receipt_of(answer).events == std::vector{schema::ordinal_of<counter::event, counter::added>()});
  CHECK(world.committed_offsets == std::vector<std::uint64_t>{1});
}

TEST_CASE("shard: an entity decides against its memory while earlier events are being written") {
  shard_world world;
  world.sum_of("a");
  const auto first = world.send("a", counter::add{5});
  const auto second = world.send("a", counter::add{-5});
  const auto third = world.send("a", counter::add{-1});
  CHECK_FALSE(first->has_value());
  world.settle();
  CHECK(receipt_of(second).version == 2);
  CHECK(error_of(third).code == "below_zero");
}

TEST_CASE("shard: a rejection waits for the events that it was judged by") {
  shard_world world;
  world.sum_of("a");
  world.send("a", counter::add{5});
  const auto rejected = world.send("a", counter::add{-6});
  CHECK_FALSE(rejected->has_value());
  world.settle();
  CHECK(error_of(rejected).code == "below_zero");
}

TEST_CASE("shard: a view waits for the events that it shows") {
  shard_world world;
  world.sum_of("a");
  world.send("a", counter::add{5});
  const auto seen = world.look("a");
  CHECK_FALSE(seen->has_value());
  world.settle();
  CHECK(world.sum_of("a") == 5);
  CHECK(seen->has_value());
}

TEST_CASE("shard: what comes while a batch is written goes into the next one together") {
  runtime::limits bounds;
  bounds.batches_in_flight_max = 1;
  shard_world world(bounds);
  world.sum_of("a");
  world.send("a", counter::add{1});
  for (int i = 0; i < 9; ++i) world.send("a", counter::add{1});
  CHECK(world.disk.queued() == 1);
  world.settle();
  CHECK(world.measured.batch_records.read().count == 2);
  CHECK(world.measured.batch_records.read().sum == 10);
  CHECK(world.sum_of("a") == 10);
}

TEST_CASE("shard: of two batches on their way each answers for itself") {
  shard_world world;
  world.sum_of("a");
  const auto first = world.send("a", counter::add{1});
  const auto second = world.send("a", counter::add{2});
  REQUIRE(world.disk.queued() == 2);
  world.disk.commit(1);
  world.run_mail();
  CHECK(first->has_value());
  CHECK_FALSE(second->has_value());
  world.crash_and_restart();
  CHECK(world.sum_of("a") == 1);
}

TEST_CASE("shard: followers of the log are told of every kind of event in a batch") {
  runtime::limits bounds;
  bounds.batches_in_flight_max = 1;
  shard_world world(bounds);
  world.send("a", counter::add{1});  // is being written
  world.send("a", counter::add{1});
  world.send("b", counter::remind_at{world.time.now() + hours{1}});
  world.settle();
  const std::vector additions{runtime::interest_in<counter::contract, counter::added>()};
  const std::vector reminders{runtime::interest_in<counter::contract, counter::reminder_set>()};
  REQUIRE(world.committed_kinds.size() == 2);
  CHECK_FALSE(world.committed_kinds[0].may_share(runtime::event_kinds::of(reminders)));
  CHECK(world.committed_kinds[1].may_share(runtime::event_kinds::of(additions)));
  CHECK(world.committed_kinds[1].may_share(runtime::event_kinds::of(reminders)));
}

TEST_CASE("shard: commands for an entity that is being recovered wait for it in order") {
  shard_world world;
  world.send("a", counter::add{1});
  world.settle();
  world.advance(minutes{11});  // passivated
  const auto first = world.send("a", counter::add{5});
  const auto second = world.send("a", counter::add{-5});
  CHECK(world.recoveries_waiting() == 1);
  world.settle();
  CHECK(receipt_of(first).version == 2);
  CHECK(receipt_of(second).version == 3);
}

TEST_CASE("shard: an entity that never was needs no recovery") {
  shard_world world;
  const auto first = world.send("a", counter::add{5});
  CHECK(world.recoveries_waiting() == 0);
  world.settle();
  CHECK(receipt_of(first).version == 1);
}

TEST_CASE("shard: an acknowledged command survives a crash, an unwritten one leaves no trace") {
  shard_world world;
  const auto kept = world.send("a", counter::add{5});
  world.settle();
  const auto lost = world.send("a", counter::add{7});
  world.crash_and_restart();
  CHECK(receipt_of(kept).version == 1);
  CHECK_FALSE(lost->has_value());
  CHECK(world.sum_of("a") == 5);
}

TEST_CASE("shard: the expected version must be the current one") {
  shard_world world;
  world.send("a", counter::add{5});
  world.settle();
  CHECK(error_of(world.send("a", counter::add{1}, {}, 7)).code == "version_mismatch");
  const auto right = world.send("a", counter::add{1}, {}, 1);
  world.settle();
  CHECK(receipt_of(right).version == 2);
}

TEST_CASE("shard: a command that breaks the contract is refused with the path") {
  shard_world world;
  world.sum_of("a");
  const auto refused = world.send("a", counter::add{1001}, "id-1");
  CHECK(error_of(refused).kind == error_kind::invalid);
  CHECK(error_of(refused).context == "add.amount");
}

TEST_CASE("shard: a failed disk is told to everyone who waits, and nothing is acknowledged after it") {
  shard_world world;
  const auto kept = world.send("a", counter::add{5});
  world.settle();
  const auto torn = world.send("a", counter::add{7});
  world.disk.fail({error_kind::unavailable, "disk_full", "no space left"});
  world.run_mail();
  CHECK(error_of(torn).code == "disk_full");
  CHECK(error_of(world.send("a", counter::add{7})).code == "disk_full");
  CHECK(world.sum_of("a") == 5);
  CHECK_FALSE(world.noted.empty());
}

TEST_CASE("shard: a stop answers what was accepted and refuses what comes after") {
  shard_world world;
  const auto before = world.send("a", counter::add{5});
  bool stopped = false;
  world.shard().stop([&] { stopped = true; });
  const auto after = world.send("a", counter::add{5});
  CHECK(error_of(after).code == "stopping");
  CHECK_FALSE(stopped);
  world.settle();
  CHECK(receipt_of(before).version == 1);
  CHECK(stopped);
}

TEST_CASE("shard: events are counted by type, and a repeated or rejected command adds none") {
  const auto type = make_counter();
  shard_world world({}, type);
  world.measured.events_by_type.add_type(*type, 3);
  world.send("a", counter::add{5}, "first");
  world.send("b", counter::add{5});
  world.settle();
  world.send("a", counter::add{5}, "first");
  world.send("a", counter::add{-6});
  world.settle();
  const auto& counts = world.measured.events_by_type;
  CHECK(counts.value(*type, schema::ordinal_of<counter::event, counter::added>()) == 2);
  CHECK(counts.value(*type, schema::ordinal_of<counter::event, counter::reminded>()) == 0);
}
