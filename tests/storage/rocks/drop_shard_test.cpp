// covers: storage/rocks/log/log_db_drop.cpp storage/rocks/files/reclaimer.cpp storage/holdings/held_shards.hpp
#include <doctest/doctest.h>

#include <chrono>
#include <random>
#include <thread>

#include "storage/holdings/held_shards.hpp"
#include "storage/rocks/rocks_journal.hpp"
#include "storage/usage/store_sizes.hpp"
#include "tests/storage/batches.hpp"
#include "tests/storage/worlds.hpp"

namespace bv::storage::drop_shard_tests {

constexpr std::size_t event_size_bytes = 4000;

/// Appends random batches until the shard has `last`.
void fill(store& opened, recording_listener& heard, shard_id id, std::uint64_t last) {
  std::mt19937_64 random(id.value + last);
  heard.forget();
  opened.log->listen(id, heard);
  for (auto index = opened.log->bounds(id).last.next(); index.value <= last; index = index.next()) {
    std::string event(event_size_bytes, '\0');
    for (auto& byte : event) byte = static_cast<char>(random());
    opened.log->append(id, index, make_batch(index, event_offset{index.value}, {{"default/cart/a", 1, {}, {event}}}));
  }
  REQUIRE(heard.wait_for(id, log_index{last}));
}

entity_update with_timer(const std::string& id, std::uint64_t index) {
  entity_update update{entity_key::trusted("default", "cart", id), 1, log_index{index}, {}, timestamp{5}, {}};
  update.taken = snapshot{.version = 1, .index = log_index{index}, .data = "state"};
  update.state_at = log_index{index};
  update.waypoints.push_back({1, log_index{index}});
  return update;
}

/// A store on the real file system, where space is reclaimed.
struct real_store {
  scratch_folder folder;
  recording_listener heard;
  store_options options{.folder = folder.path, .shards = 4, .catches_up = false};
  store now;

  void reopen() {
    if (now.log) REQUIRE(now.close());
    now = {};
    auto opened = open_rocks_store(options);
    REQUIRE(opened);
    now = *std::move(opened);
  }
  [[nodiscard]] log_db& database() const { return dynamic_cast<rocks_journal&>(*now.log).database(); }
};

bool comes_true(const std::function<bool()>& condition) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes{2};
  while (!condition() && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds{10});  // tidy-allow: sleep: polls, with a deadline
  return condition();
}

TEST_CASE_TEMPLATE("drop: the log begins again at index 1, and keeps the vote and the feed's cursors", World,
                   BV_WORLDS) {
  recording_listener heard;
  World world;
  REQUIRE(world.open(false));
  fill(world.now, heard, shard, 100);
  fill(world.now, heard, other, 10);
  world.now.log->allow_compaction(shard, log_index{100});
  REQUIRE(world.now.log->write_hard_state(shard, {term_number{7}, 3}));
  const std::map<std::string, std::uint64_t> expected{{"replication/committed", 0},
                                                      {"retention/keys", 0},
                                                      {"replication/feed/index", 9},
                                                      {"replication/stamp_floor", 9},
                                                      {"invoices", 9}};
  for (const auto& [name, after_drop] : expected)
    for (const auto id : {shard, other}) world.now.log->write_cursor(name, id, event_offset{9});
  REQUIRE(world.now.log->drop_shard(shard));
  SUBCASE("at once") {}
  SUBCASE("after a crash") {
    world.crash();
    REQUIRE(world.open(false));
  }
  auto& log = *world.now.log;
  CHECK(log.bounds(shard).last == log_index{});
  CHECK(log.read(shard, log_index{1}, 1000)->empty());
  CHECK(*log.read_hard_state(shard) == hard_state{term_number{7}, 3});
  for (const auto& [name, after_drop] : expected) {
    CHECK(log.read_cursor(name, shard)->value == after_drop);
    CHECK(log.read_cursor(name, other)->value == 9);
  }
  CHECK(check_holds_all_shards(log, World::shards).error().code == "shard_not_held");
  fill(world.now, heard, shard, 60);
  CHECK(log.read(shard, log_index{1}, 1 << 30)->size() == 60);
  CHECK(log.read(other, log_index{1}, 1 << 30)->size() == 10);
}

TEST_CASE_TEMPLATE("drop: nothing of the shard's earlier entities is found", World, BV_WORLDS) {
  recording_listener heard;
  World world;
  REQUIRE(world.open(false));
  for (const auto id : {shard, other}) {
    fill(world.now, heard, id, 3);
    world.now.derived->apply(id, log_index{2}, {with_timer("stored", 2)});
  }
  REQUIRE(world.now.derived->flush());
  world.now.derived->apply(shard, log_index{3}, {with_timer("staged", 3)});
  REQUIRE(world.now.derived->drop_shard(shard));
  SUBCASE("at once") {}
  SUBCASE("after a crash") {
    world.crash();
    REQUIRE(world.open(false));
  }
  auto& derived = *world.now.derived;
  CHECK(derived.through(shard) == log_index{});
  CHECK(derived.durable_through(shard) == log_index{});
  derived.apply(shard, log_index{1}, {with_timer("new", 1)});
  const auto stored = with_timer("stored", 2).entity;
  CHECK_FALSE(derived.find(shard, stored)->has_value());
  CHECK(*derived.state_at(shard, stored) == log_index{});
  CHECK(*derived.waypoint_at(shard, stored, 1) == log_index{});
  CHECK(derived.scan(shard, "", 10)->size() == 1);
  CHECK(derived.due(shard, {}, timestamp{10}, 10)->size() == 1);
  CHECK(derived.find(other, stored)->has_value());
}

TEST_CASE("drop: files that mix shards are rewritten, also after a restart") {
  real_store node;
  node.reopen();
  for (std::uint64_t last = 200; last <= 600; last += 200) {
    for (const auto id : {shard, other}) fill(node.now, node.heard, id, last);
    node.reopen();
  }
  constexpr double shard_bytes = 600 * event_size_bytes;
  CHECK(estimate_log_bytes(node.now, shard) == doctest::Approx(shard_bytes).epsilon(0.1));
  REQUIRE(node.now.log->drop_shard(shard));
  SUBCASE("at once") {}
  SUBCASE("after a restart") { node.reopen(); }
  REQUIRE(comes_true([&] { return !node.database().has_dropped_shards(); }));
  const auto sizes = measure_store(node.now).value();
  CHECK(sizes.batch_bytes + sizes.unreclaimed_bytes == doctest::Approx(shard_bytes).epsilon(0.1));
  CHECK(sizes.data_format == 2);
  node.reopen();
  CHECK(node.now.log->read(other, log_index{1}, 1 << 30)->size() == 600);
}

TEST_CASE("drop: a directory with a dropped shard opens for a member only") {
  real_store node;
  node.reopen();
  fill(node.now, node.heard, shard, 3);
  node.now.derived->apply(shard, log_index{3}, {with_timer("a", 3)});
  node.now.log->write_cursor(feed_cursor, shard, event_offset{4});
  REQUIRE(node.now.log->drop_shard(shard));
  node.reopen();
  CHECK(node.now.derived->through(shard) == log_index{});
  REQUIRE(node.now.close());
  node.now = {};
  node.options.opener = directory_opener{};
  CHECK(open_rocks_store(node.options).error().code == "shard_not_held");
}

TEST_CASE("drop: data format 1 keeps its shards") {
  real_store node;
  node.options.format_max = 1;
  node.reopen();
  fill(node.now, node.heard, shard, 3);
  CHECK(node.now.log->drop_shard(shard).error().context == "[storage] format");
  CHECK(node.now.log->bounds(shard).last == log_index{3});
}

}  // namespace bv::storage::drop_shard_tests
