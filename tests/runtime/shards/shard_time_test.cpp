// What a shard does when time passes: wake-ups, deadlines, passivation.
#include <doctest/doctest.h>

#include "tests/runtime/shard_world.hpp"

using namespace bv;
using namespace bv::test;
using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

TEST_CASE("shard: an idle entity leaves the memory and comes back") {
  shard_world world;
  world.send("a", counter::add{5});
  world.settle();
  CHECK(world.measured.entities_live.value() == 1);
  world.advance(minutes{11});
  CHECK(world.measured.entities_live.value() == 0);
  CHECK(world.sum_of("a") == 5);
}

TEST_CASE("shard: beyond the cap the longest unused entity goes first") {
  runtime::limits bounds;
  bounds.live_entities_per_shard_max = 2;
  shard_world world(bounds);
  for (const auto* id : {"a", "b"}) world.send(id, counter::add{1}), world.settle();
  world.sum_of("a");
  world.send("c", counter::add{1});
  world.settle();
  CHECK(world.measured.entities_live.value() == 2);
  const auto loaded = world.measured.entities_loaded.value();
  world.sum_of("a");
  CHECK(world.measured.entities_loaded.value() == loaded);
  world.sum_of("b");
  CHECK(world.measured.entities_loaded.value() == loaded + 1);
}

TEST_CASE("shard: a wake-up comes at its time") {
  // The second is beyond what a shard holds in memory.
  for (const duration due : {duration{seconds{5}}, duration{hours{24 * 30}}})
    for (const bool restarted : {false, true}) {
      CAPTURE(due.count());
      CAPTURE(restarted);
      shard_world world;
      const auto reminders = [&] {
        const auto seen = world.look("a");
        world.settle();
        counter::state state;
        REQUIRE(counter::contract::decode((**seen)->state, state).has_value());
        return state.reminders;
      };
      world.send("a", counter::remind_at{world.time.now() + due});
      world.settle();
      world.advance(due / 2);
      if (restarted) world.crash_and_restart();
      world.advance(due - due / 2 - seconds{1});
      CHECK(reminders() == 0);
      world.advance(seconds{2});
      CHECK(reminders() == 1);
      world.advance(hours{24 * 40});
      CHECK(reminders() == 1);
    }
}

TEST_CASE("shard: a wake-up that is refused comes again each minute, however often it was refused") {
  shard_world world;
  world.send("a", counter::add{sum_that_is_not_reminded});
  for (int i = 1; i <= 3; ++i) {
    world.send("a", counter::remind_at{world.time.now() + seconds{1}});
    world.settle();
    world.advance(seconds{2});
  }
  const auto woken = world.measured.wake_ups.value();
  REQUIRE(woken >= 3);
  for (int i = 0; i < 600; ++i) world.advance(seconds{1});
  CHECK(world.measured.wake_ups.value() - woken == 10);
}

TEST_CASE("shard: a wake-up that was due while the node was down comes after the start") {
  shard_world world;
  world.send("a", counter::remind_at{world.time.now() + hours{1}});
  world.settle();
  world.crash_and_restart();
  world.time.advance(hours{5});
  world.crash_and_restart();
  world.advance(seconds{1});
  CHECK(world.measured.wake_ups.value() == 1);
}

TEST_CASE("shard: a wish for later keeps the earlier registration and still comes in time") {
  shard_world world;
  world.send("a", counter::remind_at{world.time.now() + hours{1}});
  world.settle();
  world.send("a", counter::remind_at{world.time.now() + hours{3}});
  world.settle();
  world.advance(hours{2});
  CHECK(world.measured.wake_ups.value() == 0);
  SUBCASE("in one run") {}
  SUBCASE("after a restart") { world.crash_and_restart(); }
  world.advance(hours{1} + seconds{1});
  CHECK(world.measured.wake_ups.value() == 1);
}

TEST_CASE("shard: a wish that was put off by a moment comes in time too") {
  shard_world world;
  world.send("a", counter::remind_at{world.time.now() + hours{1}});
  world.settle();
  world.send("a", counter::remind_at{world.time.now() + hours{1} + seconds{5}});
  world.settle();
  world.advance(hours{1} + seconds{6});
  CHECK(world.measured.wake_ups.value() == 1);
}

TEST_CASE("shard: a wake-up waits until what is being written of its entity is written") {
  shard_world world;
  world.send("a", counter::remind_at{world.time.now() + seconds{5}});
  world.settle();
  world.advance(seconds{4});
  world.send("a", counter::add{1});
  world.advance_without_disk(seconds{2});
  CHECK(world.measured.wake_ups.value() == 0);
  world.settle();
  world.advance(seconds{1});
  CHECK(world.measured.wake_ups.value() == 1);
}

TEST_CASE("shard: a wish that is taken back for an earlier one comes at the earlier time") {
  shard_world world;
  world.send("a", counter::remind_at{world.time.now() + hours{3}});
  world.settle();
  world.send("a", counter::remind_at{world.time.now() + hours{1}});
  world.settle();
  world.advance(hours{1} + seconds{1});
  CHECK(world.measured.wake_ups.value() == 1);
}

TEST_CASE("shard: a write that takes too long is answered with a timeout, and its retry with the outcome") {
  shard_world world;
  world.sum_of("a");
  const auto slow = world.send("a", counter::add{5}, "id-1");
  world.advance_without_disk(seconds{11});
  CHECK(error_of(slow).kind == error_kind::timeout);
  world.settle();
  const auto again = world.send("a", counter::add{5}, "id-1");
  world.settle();
  CHECK(receipt_of(again).version == 1);
}
