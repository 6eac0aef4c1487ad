// covers: storage/compaction/reduce.cpp
#include "storage/compaction/ranges.hpp"

#include <doctest/doctest.h>

#include "storage/derived_store.hpp"
#include "tests/storage/compaction/model_log.hpp"
#include "tests/storage/worlds.hpp"

namespace bv::storage {
namespace {

template <class World>
struct compacted_log {
  World world;
  recording_listener heard;
  model_log model;
  std::mt19937_64 random;

  explicit compacted_log(std::uint64_t seed = 1) : random(seed) { open(); }
  ~compacted_log() { world.now = {}; }
  void open() {
    REQUIRE(world.open(false));
    log().listen(shard, heard);
    log().allow_compaction(shard, {});
  }
  journal& log() { return *world.now.log; }
  void append(std::size_t count, std::string_view type = "cart", std::size_t size = 200) {
    heard.forget();
    for (; count > 0; --count) {
      const auto batch = model.add(random, type, random() % 3, size);
      log().append(shard, model.last(), batch);
    }
    REQUIRE(heard.wait_for(shard, model.last()));
  }
  /// Receives a range record that begins at `from`, which this log has, and ends `count` batches after its end.
  void append_range(std::uint64_t from, std::size_t count) {
    heard.forget();
    const auto first_new = model.last().value + 1;
    for (; count > 0; --count) model.add(random);
    log().append(shard, model.last(), model.range(from, model.last().value).data);
    (void)model.expire(first_new, model.last().value);
    REQUIRE(heard.wait_for(shard, model.last()));
  }
  void expire(std::uint64_t from, std::uint64_t through) { REQUIRE(log().replace(shard, model.expire(from, through))); }
  std::size_t check() { return model.check(log(), shard); }
  batch_reader entry_at(std::uint64_t index) {
    data = log().read(shard, log_index{index}, 1)->front().data;
    return *batch_reader::open(data);
  }
  bytes data;
};

}  // namespace

TEST_CASE_TEMPLATE("ranges: batches that expire one at a time leave one record", World, BV_WORLDS) {
  compacted_log<World> one;
  one.append(600);
  for (std::uint64_t index = 1; index <= 40; ++index) one.expire(index, index);
  one.expire(41, 590);
  CHECK(one.check() == 11);
  CHECK(one.entry_at(1).index() == log_index{590});
  CHECK(one.data.size() < 150);
  CHECK(one.entry_at(300).first_index() == log_index{1});
  CHECK(*one.log().find(shard, one.model.at(595).first_offset()) >= log_index{591});
  CHECK(one.log().truncate_suffix(shard, log_index{590}).error().code == "events_dropped");
}

TEST_CASE_TEMPLATE("ranges: a kept batch and a new term end a range, and a late expiry joins two", World, BV_WORLDS) {
  compacted_log<World> one;
  one.append(900);
  one.model.term = term_number{2};
  one.append(100);
  one.expire(1, 449);
  one.expire(451, 1000);
  CHECK(one.check() == 4);
  one.expire(450, 450);
  CHECK(one.check() == 2);
  CHECK(one.entry_at(900).term() == term_number{1});
  CHECK(one.entry_at(901).first_index() == log_index{901});
}

TEST_CASE("ranges: a range record tells where the events of each type end") {
  std::mt19937_64 random(1);
  model_log model;
  for (const auto* type : {"cart", "sensor", "cart", "sensor", "sensor"}) model.add(random, type, 2);
  model.add(random, "idle", 0);
  const auto range = model.range(1, 6);
  auto reader = *batch_reader::open(range.data);
  std::vector<std::pair<std::string, std::uint64_t>> ends;
  record_view record;
  std::vector<event_view> events;
  for (std::uint64_t offset = 0; *reader.next(record, events);)
    ends.emplace_back(record.entity, offset += record.event_count);
  CHECK(ends == decltype(ends){{"idle", 0}, {"cart", 6}, {"sensor", 10}});
  CHECK(events.empty());
  for (std::size_t at = 0; at < range.data.size(); ++at) {
    auto changed = range.data;
    changed[at] ^= 1;
    CHECK_FALSE(verify_batch(changed));
  }
}

TEST_CASE_TEMPLATE("ranges: an entity whose records were merged is not read as corrupt", World, BV_WORLDS) {
  compacted_log<World> one;
  one.append(10);
  one.expire(1, 9);
  const auto key = entity_key::trusted("default", "cart", "e1");
  CHECK(read_history(one.log(), shard, key, log_index{5}, {}).error().code == "catching_up");
}

TEST_CASE_TEMPLATE("ranges: the digest is that of the original log", World, BV_WORLDS) {
  compacted_log<World> one;
  one.append(3000, "cart", 20);
  log_digest digest(one.log(), shard);
  REQUIRE(digest.start(log_index{2000}));
  REQUIRE_FALSE(digest.is_complete());
  for (std::uint64_t index = 2001; index <= 3000; ++index) digest.append(one.model.batches[index - 1]);
  digest.commit(log_index{3000});
  SUBCASE("when a range ends before the batches in memory") { one.expire(5, 1500); }
  SUBCASE("when a range ends among them") { one.expire(5, 2500); }
  while (!digest.is_complete()) REQUIRE(digest.catch_up(*one.log().read(shard, digest.catch_up_from(), 4096)));
  CHECK(digest.at(log_index{3000})->digest == one.model.digest(3000));
  const auto within = read_digest_point(one.log(), shard, log_index{100}, *digest.at(log_index{3000}));
  CHECK_FALSE(points_differ(*within, {log_index{100}, term_number{1}, 1, 1}));
}

TEST_CASE_TEMPLATE("ranges: any sequence of changes and crashes keeps the log", World, memory_world, rocks_world) {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    compacted_log<World> one(seed);
    auto& random = one.random;
    std::uint64_t committed = 0, term_start = 1;
    one.append(5);
    for (int step = 0; step < 50; ++step) {
      CAPTURE(step);
      const auto last = one.model.last().value;
      const auto from = 1 + random() % last, through = std::min(last, from + random() % 300);
      switch (random() % 8) {
        case 0:
        case 1: one.append(1 + random() % 200, random() % 2 == 0 ? "cart" : "sensor", 20 + random() % 800); break;
        case 2:
        case 3:
          one.expire(from, through);
          committed = std::max(committed, through);
          break;
        case 4:
          if (from <= committed || from == 1) break;
          REQUIRE(one.log().truncate_suffix(shard, log_index{from}));
          one.model.batches.resize(from - 1);
          one.model.term = one.model.term.next();
          term_start = from;
          one.append(1);
          break;
        case 5:
          one.append_range(std::max(from, term_start), 2 + random() % 50);
          committed = one.model.last().value;
          break;
        case 6:
          if (from == through || one.model.at(from).term() != one.model.at(through).term()) break;
          // A repair keeps the range records that reach beyond its own, so it can only add expired batches.
          REQUIRE(one.log().repair(shard, {one.model.range(from, through)}, log_index{last}));
          for (auto index = from; index <= through; ++index)
            if (is_expired((one.entry_at(index), one.data))) one.model.expired.insert(index);
          committed = std::max(committed, through);
          break;
        default: one.world.crash(); one.open();
      }
      one.check();
      const auto probed = 1 + random() % one.model.last().value;
      REQUIRE(one.entry_at(probed).covers(log_index{probed}));
    }
  }
}

}  // namespace bv::storage
