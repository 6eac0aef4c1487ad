// covers: runtime/shards/shard_flight.cpp
#include "runtime/flight_recorder.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "tests/runtime/member_world.hpp"
#include "tests/runtime/shard_world.hpp"

namespace bv::test {
namespace {

using namespace std::chrono_literals;
using runtime::flight_kind;
using flight_lines = std::vector<std::string>;

flight_lines recorded_by(const runtime::flight_recorder& flight, timestamp from = {}) {
  flight_lines lines;
  for (const auto& entry : flight.since(from))
    lines.push_back(std::string(to_string(entry.kind)) + " " + entry.subject.about);
  return lines;
}

}  // namespace

TEST_CASE("flight recorder: of requests it keeps what was slow, and everything while details are wanted") {
  hand_clock time;
  runtime::flight_recorder flight(time);
  flight.note(flight_kind::decision, 9ms, {.about = "quick"});
  flight.note(flight_kind::commit, 10ms, {.about = "slow"});
  flight.note(flight_kind::fsync, 1us, {.about = "any"});
  time.advance(1s);
  auto recording = flight.in_detail();
  flight.note(flight_kind::decision, 2us, {.about = "first"});
  flight.note(flight_kind::decision, 1us, {.about = "second"});
  recording.reset();
  time.advance(1s);
  flight.note(flight_kind::decision, 1us, {.about = "quick again"});
  CHECK(recorded_by(flight) == flight_lines{"commit slow", "fsync any", "decision first", "decision second"});
  CHECK(recorded_by(flight, time.now() - 1s) == flight_lines{"decision first", "decision second"});
}

TEST_CASE("flight recorder: of a millisecond's fsyncs the longest is kept, and they push no election out") {
  hand_clock time;
  runtime::flight_recorder flight(time);
  flight.note(flight_kind::election, {}, {.about = "one"});
  flight.note(flight_kind::election, {}, {.about = "other"});
  for (std::size_t i = 0; i < 2 * flight.entries_per_kind_max; ++i) {
    time.advance(1ms);
    for (const duration took : {100us, 300us, 200us}) flight.note(flight_kind::fsync, took, {});
  }
  const auto kept = flight.since({});
  REQUIRE(kept.size() == 2 + flight.entries_per_kind_max);
  CHECK(kept[0].subject.about == "one");
  CHECK(kept[1].subject.about == "other");
  CHECK(kept.back().began == time.now() - 300us);
  CHECK(kept.back().shorter == 2);
}

TEST_CASE("flight recorder: a shard tells of hand-over, decision and commit") {
  shard_world world;
  const auto recording = world.flight.in_detail();
  world.send("a", counter::add{5});
  world.settle();
  world.time.advance(1ms);
  world.send("a", counter::add{-9});
  world.settle();
  CHECK(recorded_by(world.flight) == flight_lines{"hand-over command to default/counter/a",
                                                  "decision default/counter/a: added", "commit default/counter/a",
                                                  "hand-over command to default/counter/a",
                                                  "decision default/counter/a rejects: below_zero"});
}

TEST_CASE("flight recorder: a disk that stood still is found afterwards, with for how long") {
  shard_world world;
  world.send("a", counter::add{5});
  world.advance_without_disk(3s);
  world.settle();
  const auto kept = world.flight.since({});
  REQUIRE(kept.size() == 1);
  CHECK(kept[0].kind == flight_kind::commit);
  CHECK(kept[0].took == 3s);
}

TEST_CASE("flight recorder: a replica tells who has led since when, and nothing while that stays") {
  member_world world;
  world.settle();
  const auto before = world.time.now() + 1ms;
  world.run_for(2s);
  for (const auto& one : world.seats) CHECK(recorded_by(one->flight(), before).empty());
  world.leader().crash();
  world.settle();
  const auto told = recorded_by(world.leader().flight(), before);
  REQUIRE(told.size() >= 2);
  CHECK(told.front().ends_with(": nobody leads"));
  CHECK(told.back().ends_with(": this node leads"));
}

}  // namespace bv::test
