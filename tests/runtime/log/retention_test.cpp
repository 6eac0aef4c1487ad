// covers: runtime/node/retention_pass.cpp runtime/node/retention_runner.cpp
// covers: runtime/shards/shard_states.cpp
#include "runtime/log/retention.hpp"

#include <doctest/doctest.h>

#include <map>
#include <string>
#include <vector>

#include "runtime/random.hpp"
#include "tests/runtime/log/mixed_log.hpp"
#include "tests/runtime/node_world.hpp"
#include "tests/storage/batches.hpp"

using namespace bv;
using namespace bv::test;
using namespace std::chrono_literals;

namespace {

constexpr std::uint16_t log_count = 4;
constexpr int counters = 12;

std::string name_of(int counter) { return "c" + std::to_string(counter); }

/// Counters whose events are kept for an hour.
struct aging_world : node_world {
  explicit aging_world(storage::memory_disk& on) : node_world(on) {
    retention = {.rules = {{"counter", 1h}}, .way_back = 30min, .rest = 1min};
  }
  void age(duration by) {
    for (duration gone{}; gone < by; gone += 5min) advance(5min);
  }
  [[nodiscard]] std::vector<storage::log_entry> log_of(std::uint16_t shard) const {
    auto all = store.log->read(storage::shard_id{shard}, storage::log_index{1}, std::size_t{1} << 30);
    REQUIRE(all);
    return *all;
  }
  [[nodiscard]] std::size_t log_bytes() const {
    std::size_t sum = 0;
    for (std::uint16_t i = 0; i < log_count; ++i)
      for (const auto& one : log_of(i)) sum += one.data.size();
    return sum;
  }
  runtime::entity_view view(const std::string& id) {
    auto answer = std::make_shared<std::optional<result<runtime::entity_view>>>();
    node->entities().view({.entity = counter_key(id)},
                          [answer](result<runtime::entity_view> got) { *answer = std::move(got); });
    run();
    REQUIRE(answer->has_value());
    if (!**answer) FAIL(describe((*answer)->error()));
    return ***answer;
  }
  std::map<std::string, std::pair<std::uint64_t, bytes>> states() {
    std::map<std::string, std::pair<std::uint64_t, bytes>> all;
    for (int i = 0; i < counters; ++i) {
      const auto seen = view(name_of(i));
      all[name_of(i)] = {seen.version, seen.state};
    }
    return all;
  }
  /// Reads the events of all shards from the beginning; gives the code of the first error.
  std::string read_all(const std::vector<runtime::event_interest>& wanted = {}) {
    for (std::uint16_t i = 0; i < log_count; ++i) {
      const storage::shard_id shard{i};
      for (storage::event_offset at; at < node->events().end(shard);) {
        const auto page = node->events().read(shard, at, 1000, wanted);
        if (!page) return page.error().code;
        at = page->through;
      }
    }
    return {};
  }
};

void work(aging_world& world, int from, int rounds) {
  for (int round = from; round < from + rounds; ++round)
    for (int i = 0; i < counters; ++i) {
      const auto said = world.add(name_of(i), i + round, name_of(i) + "/" + std::to_string(round));
      REQUIRE(said);
      REQUIRE(said->has_value());
    }
}

/// Follows counters, and gets nowhere as long as it is told so.
class follower final : public runtime::event_handler {
 public:
  bool stuck = true;
  int seen = 0;
  std::string name() const override { return "follower"; }
  std::vector<runtime::event_interest> interests() const override { return {{"counter"}}; }
  void handle(const runtime::logged_event&, runtime::gateway&, std::function<void(result<void>)> done) override {
    if (stuck) return done(failure(error_kind::unavailable, "not_now", "told to refuse"));
    ++seen;
    done({});
  }
};

/// Puts batches into an empty log.
void fill(storage::memory_disk& disk, const std::vector<std::vector<storage::log_entry>>& logs) {
  auto opened = storage::open_memory_store(disk);
  REQUIRE(opened);
  storage::recording_listener heard;
  for (std::uint16_t i = 0; i < logs.size(); ++i) {
    opened->log->listen(storage::shard_id{i}, heard);
    for (const auto& one : logs[i]) opened->log->append(storage::shard_id{i}, one.index, one.data);
  }
  REQUIRE(opened->close());
}

}  // namespace

TEST_CASE("retention: entities are the same after their events are gone, and so is what they remember") {
  storage::memory_disk disk(log_count);
  std::map<std::string, std::pair<std::uint64_t, bytes>> before;
  {
    aging_world world(disk);
    world.start({}, {});
    work(world, 0, 15);
    before = world.states();
    const auto full = world.log_bytes();
    world.age(55min);
    CHECK(world.read_all().empty());
    CHECK(world.log_bytes() == full);
    world.age(2h);
    CHECK(world.read_all() == "offset_dropped");
    CHECK(world.read_all({{"other"}}).empty());
    CHECK(world.log_bytes() < full);
    CHECK(world.states() == before);
  }
  aging_world again(disk);
  again.start({}, {});
  CHECK(again.states() == before);
  const auto repeated = again.add(name_of(3), 3 + 7, name_of(3) + "/7");
  REQUIRE(repeated);
  CHECK((*repeated)->repeated);
  CHECK((*repeated)->version == 8);
  work(again, 15, 1);
  CHECK(again.view(name_of(0)).version == 16);
}

TEST_CASE("retention: a history says from where on it is kept") {
  storage::memory_disk disk(log_count);
  aging_world world(disk);
  world.start({}, {});
  work(world, 0, 3);
  world.age(3h);
  work(world, 3, 2);
  const auto all = world.node->events().history(counter_key(name_of(1)), 0, 100);
  REQUIRE_FALSE(all);
  CHECK(all.error().code == "offset_dropped");
  CHECK(all.error().message.find("from version 4;") != std::string::npos);
  const auto kept = world.node->events().history(counter_key(name_of(1)), 3, 100);
  REQUIRE(kept);
  CHECK(kept->size() == 2);
}

TEST_CASE("retention: events wait for those who follow them") {
  storage::memory_disk disk(log_count);
  aging_world world(disk);
  const auto slow = std::make_shared<follower>();
  world.start({}, {slow});
  work(world, 0, 5);
  world.age(4h);
  CHECK(world.read_all().empty());
  slow->stuck = false;
  world.age(2h);
  CHECK(slow->seen == 5 * counters);
  CHECK(world.read_all() == "offset_dropped");
}

TEST_CASE("retention: a wake-up comes when its event is long gone") {
  storage::memory_disk disk(log_count);
  {
    aging_world world(disk);
    world.start({}, {});
    world.ask("late", counter::remind_at{world.time.now() + 10h});
    work(world, 0, 3);
    world.age(3h);
    CHECK(world.read_all() == "offset_dropped");
  }
  aging_world world(disk);
  world.time.advance(3h);
  world.start({}, {});
  CHECK(world.view("late").version == 1);
  world.age(8h);
  CHECK(world.view("late").version == 2);
}

// A new member is sent one node's log, then another's; a corrupt batch
// comes from whoever has it; a backup has what was there. So: any mixture.
TEST_CASE("retention: a log in which only some of the records are dropped says the same") {
  storage::memory_disk disk(log_count);
  std::vector<std::vector<storage::log_entry>> whole(log_count), less(log_count);
  std::map<std::string, std::pair<std::uint64_t, bytes>> states;
  {
    aging_world world(disk);
    world.start({}, {});
    runtime::random_source lots(7);
    std::map<std::pair<std::uint16_t, std::uint64_t>, storage::log_entry> first_seen;
    const auto look = [&] {
      for (std::uint16_t i = 0; i < log_count; ++i)
        for (auto& one : world.log_of(i)) first_seen.try_emplace({i, one.index.value}, std::move(one));
    };
    for (int round = 0; round < 12; ++round) {
      for (int i = 0; i < counters; ++i)
        if (lots.below(3) > 0) world.add(name_of(i), 1, name_of(i) + "/" + std::to_string(round));
      look();
      world.age(15min);
      look();
    }
    world.age(1h);
    look();
    CHECK(world.read_all() == "offset_dropped");
    states = world.states();
    for (std::uint16_t i = 0; i < log_count; ++i) less[i] = world.log_of(i);
    for (auto& [place, one] : first_seen) whole[place.first].push_back(std::move(one));
  }
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    runtime::random_source lots(seed);
    auto mixed = less;
    for (std::uint16_t i = 0; i < log_count; ++i) {
      REQUIRE(whole[i].size() == (less[i].empty() ? 0 : less[i].back().index.value));
      mixed[i] = mixed_log(whole[i], less[i], lots);
    }
    storage::memory_disk copy(log_count);
    fill(copy, mixed);
    aging_world world(copy);
    world.start({}, {});
    CHECK(world.states() == states);
    const auto repeated = world.add(name_of(2), 1, name_of(2) + "/0");
    REQUIRE(repeated);
    CHECK(repeated->has_value());
  }
}

TEST_CASE("retention: records beyond a rule's size limit are dropped before their age") {
  constexpr std::uint64_t limit_bytes = 4000;
  storage::memory_disk disk(log_count);
  aging_world world(disk);
  world.retention.way_back = 24h;
  world.retention.rules = {
      {.type = "counter", .keep = 100h, .way_back = 1min, .size_bytes_max = limit_bytes, .built_in = true}};
  world.start({}, {});
  const auto add = [&](int count) {
    for (int i = 0; i < count; ++i) REQUIRE(world.add("only", 1, ""));
  };
  add(10);
  world.age(1h);
  CHECK(world.read_all().empty());
  add(190);
  world.age(1h);
  const auto history = [&](std::uint64_t after) {
    return world.node->events().history(counter_key("only"), after, 200);
  };
  CHECK_FALSE(history(200 - limit_bytes / 48));
  CHECK(history(190));
  CHECK(world.view("only").version == 200);
}

TEST_CASE("retention: within its size limit, a built-in rule keeps the node's window for restores") {
  storage::memory_disk disk(log_count);
  aging_world world(disk);
  world.retention = {
      .rules = {{.type = "counter", .keep = 10min, .way_back = 1min, .size_bytes_max = 1 << 20, .built_in = true}},
      .way_back = 5h};
  world.start({}, {});
  work(world, 0, 3);
  world.age(5h);
  CHECK(world.read_all().empty());
  world.age(1h);
  CHECK(world.read_all() == "offset_dropped");
}

TEST_CASE("retention: an entity in constant use loses records although way_back is longer than keep") {
  storage::memory_disk disk(log_count);
  aging_world world(disk);
  world.retention = {.rules = {{"counter", 10min}}, .way_back = 1h, .rest = 1min};
  world.start({}, {});
  for (int round = 0; round < 30; ++round) {
    REQUIRE(world.add("busy", 1, ""));
    world.age(5min);
  }
  CHECK(world.read_all() == "offset_dropped");
}

TEST_CASE("retention: a read model that tolerates retention is built from the remaining events") {
  struct tolerant final : runtime::projection {
    std::string name() const override { return "tolerant"; }
    std::uint32_t revision() const override { return 1; }
    std::vector<runtime::event_interest> interests() const override { return {{"counter"}}; }
    bool tolerates_retention() const override { return true; }
    result<void> apply(const runtime::logged_event& event, runtime::projection_rows& rows) const override {
      rows.put("v" + std::to_string(event.version), "");
      return {};
    }
  };
  storage::memory_disk disk(log_count);
  {
    aging_world before(disk);
    before.start({}, {});
    REQUIRE(before.add("a", 1, ""));
    before.age(3h);
    REQUIRE(before.add("a", 1, ""));
  }
  aging_world world(disk);
  world.time.advance(3h);
  world.start({std::make_shared<tolerant>()}, {});
  world.age(5min);
  const auto view = world.node->projection_of("tolerant");
  CHECK(view->status().failed.empty());
  CHECK_FALSE(view->get("v1").value());
  CHECK(view->get("v2").value());
}

TEST_CASE("retention: what a read model is computed from must be kept, and a type must be known") {
  const std::vector<std::shared_ptr<const runtime::aggregate_type>> types{make_counter()};
  const std::vector<std::shared_ptr<const runtime::projection>> none, some{std::make_shared<sums>()};
  const std::vector<runtime::retention_rule> rules{{"counter", 1h}}, unknown{{"contour", 1h}};
  CHECK(runtime::check_retention(rules, types, none));
  const auto refused = runtime::check_retention(rules, types, some);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == "retention_impossible");
  CHECK(refused.error().message.find("'sums'") != std::string::npos);
  CHECK(runtime::check_retention(unknown, types, none).error().code == "unknown_type");
  const std::vector<runtime::retention_rule> twice{{"counter", 1h}, {.type = "counter", .keep = 2h, .built_in = true}};
  CHECK(runtime::check_retention(twice, types, none).error().code == "retention_impossible");
}
