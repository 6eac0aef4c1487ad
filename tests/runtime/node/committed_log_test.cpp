// What reading costs, counted in batches taken from the journal: it must not grow with the log.
#include "runtime/node/committed_log.hpp"

#include <doctest/doctest.h>

#include "runtime/log/interest_in.hpp"
#include "tests/runtime/shard_world.hpp"

namespace bv::test {
namespace {

using storage::event_offset;
using storage::log_index;
using storage::shard_id;

/// For readers only.
class counted_journal final : public storage::journal {
 public:
  explicit counted_journal(storage::journal& behind) : behind_(behind) {}
  std::size_t batches = 0;

  result<std::vector<storage::log_entry>> read(shard_id shard, log_index from, std::size_t size_bytes_max) override {
    auto page = behind_.read(shard, from, size_bytes_max);
    batches += page.value().size();
    return page;
  }
  result<log_index> find(shard_id shard, event_offset offset) override { return behind_.find(shard, offset); }
  storage::log_bounds bounds(shard_id shard) const override { return behind_.bounds(shard); }

 private:
  static tl::unexpected<error> no() { return failure(error_kind::internal, "not_for_readers", "a reader has asked"); }
  void listen(shard_id, storage::journal_listener&) override {}
  void append(shard_id, log_index, shared_bytes) override {}
  result<void> truncate_suffix(shard_id, log_index) override { return no(); }
  result<void> drop_prefix(shard_id, log_index) override { return no(); }
  result<storage::log_survey> survey(shard_id, log_index, std::size_t) override { return no(); }
  bool quiet(shard_id) const override { return true; }
  result<void> repair(shard_id, std::vector<storage::log_entry>, log_index) override { return no(); }
  result<void> replace(shard_id, std::vector<storage::log_entry>) override { return no(); }
  result<void> reclaim(shard_id) override { return no(); }
  result<storage::hard_state> read_hard_state(shard_id) override { return no(); }
  result<void> write_hard_state(shard_id, const storage::hard_state&) override { return no(); }
  void write_cursor(std::string_view, shard_id, event_offset) override {}
  result<event_offset> read_cursor(std::string_view, shard_id) override { return no(); }
  result<std::vector<storage::stored_cursor>> sync_cursors(const std::function<bool(std::string_view)>&) override {
    return no();
  }
  void close() override {}

  storage::journal& behind_;
};

/// Looks at what a world's shard has written as a node does that has just started.
struct counted_reader {
  explicit counted_reader(shard_world& world)
      : of(world.store()), journal(std::exchange(of.log, std::make_unique<counted_journal>(*of.log))) {}
  ~counted_reader() { of.log = std::move(journal); }
  std::size_t take_count() { return std::exchange(static_cast<counted_journal&>(*of.log).batches, 0); }

  storage::store& of;
  std::unique_ptr<storage::journal> journal;
  runtime::committed_log log{of, 1};
};

void add_one_by_one(shard_world& world, int count) {
  for (int i = 0; i < count; ++i) {
    world.send("a", counter::add{1});
    world.settle();
  }
}

}  // namespace

TEST_CASE("committed log: loading an entity does not read the batches that follow its history") {
  shard_world world;
  add_one_by_one(world, 1000);
  counted_reader reader(world);
  for (const std::uint64_t length : {2, 10, 40, 300}) {
    CAPTURE(length);
    const auto history = storage::read_history(*reader.of.log, shard_id{0}, counter_key("a"), log_index{length}, {});
    CHECK(history.value().batches.size() == length);
    CHECK(reader.take_count() <= length + length / 10);
  }
}

TEST_CASE("committed log: a page of a long history costs the page and the way from one waypoint") {
  shard_world world;
  add_one_by_one(world, 1000);
  SUBCASE("as its shard has noted them") {}
  SUBCASE("as they come back from the log") { world.crash_and_restart(); }
  counted_reader reader(world);
  for (const std::uint64_t after : {0, 44, 45, 500, 950, 990, 1000}) {
    CAPTURE(after);
    const auto page = reader.log.history(counter_key("a"), after, 20).value();
    REQUIRE(page.size() == std::min<std::uint64_t>(20, 1000 - after));
    for (std::size_t i = 0; i < page.size(); ++i) CHECK(page[i].version == after + 1 + i);
    CHECK(reader.take_count() < 20 + storage::waypoint_events);
  }
}

TEST_CASE("committed log: who wants a rare kind reads, after the first time, only where it is") {
  shard_world world;
  add_one_by_one(world, 1500);
  world.send("a", counter::remind_at{world.time.now() + std::chrono::hours{1}});
  add_one_by_one(world, 1500);
  counted_reader reader(world);
  const std::vector rare{runtime::interest_in<counter::contract, counter::reminder_set>()};
  const auto offsets = [&] {
    std::vector<std::uint64_t> found;
    for (runtime::event_page page; !page.at_end;) {
      page = reader.log.read(only_shard, page.through, 1, rare).value();
      for (const auto& event : page.events) found.push_back(event.offset.value);
    }
    return found;
  };
  CHECK(offsets() == std::vector<std::uint64_t>{1501});
  CHECK(reader.take_count() >= 3000);
  CHECK(offsets() == std::vector<std::uint64_t>{1501});
  CHECK(reader.take_count() <= 256);
}

TEST_CASE("committed log: readers with different interests parse a new batch once") {
  shard_world world;
  runtime::committed_log log(world.store(), 1);
  world.send("a", counter::add{1});
  world.send("a", counter::remind_at{world.time.now() + std::chrono::hours{1}});
  world.settle();
  std::vector<std::shared_ptr<bytes>> buffers;
  const auto entries = world.store().log->read(only_shard, log_index{1}, 1 << 20).value();
  for (const auto& entry : entries) {
    const auto head = storage::batch_reader::open(entry.data).value();
    buffers.push_back(std::make_shared<bytes>(entry.data));
    log.on_committed(only_shard, {entry.index, head.first_offset(), event_offset{head.next_offset().value - 1},
                                  buffers.back(), runtime::event_kinds::all()});
  }
  const std::vector rare{runtime::interest_in<counter::contract, counter::reminder_set>()};
  CHECK(log.read(only_shard, {}, 1 << 20, rare).value().events.size() == 1);
  for (const auto& buffer : buffers) buffer->front() = '?';  // parsing them again would fail
  CHECK(log.read(only_shard, {}, 1 << 20).value().events.size() == 2);
  CHECK(log.read(only_shard, event_offset{1}, 1 << 20).value().events.size() == 1);
}

TEST_CASE("recent batches: only the events that were parsed last are kept") {
  runtime::recent_batches recent(1 << 20, 2);
  for (std::uint64_t i = 1; i <= 3; ++i) {
    runtime::committed_batch batch{log_index{i}, event_offset{i}, event_offset{i}, std::make_shared<bytes>("batch"),
                                   runtime::event_kinds::all()};
    recent.add(batch);
    batch.events = std::make_shared<std::vector<runtime::borrowed_event>>(1);
    recent.keep_events(batch);
  }
  const auto batches = recent.read({}, 1 << 20, runtime::event_kinds::all()).value();
  REQUIRE(batches.size() == 3);
  CHECK((!batches[0].events && batches[1].events && batches[2].events));
}

TEST_CASE("recovery: an entity that remembers many commands is read back from few batches") {
  shard_world world;
  std::size_t most = 0;
  for (int i = 0; i < 6000; ++i) {
    world.send("a", counter::add{1}, "id-" + std::to_string(i));
    world.settle();
    if (i % 250 != 0) continue;
    const auto found = runtime::recover_entity(world.store(), only_shard, counter_key("a"), *make_counter(), {});
    CHECK(found.value().version == static_cast<std::uint64_t>(i) + 1);
    most = std::max<std::size_t>(most, found->batches_since_snapshot);
  }
  CHECK(most > 100);
  CHECK(most < 800);
}

}  // namespace bv::test
