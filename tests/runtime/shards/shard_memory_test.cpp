// The memory budget of a shard's entities.
#include <doctest/doctest.h>

#include <algorithm>
#include <random>

#include "tests/runtime/shard_world.hpp"

namespace bv::test::memory_budget {
namespace {

constexpr std::size_t kib = 1024, share_bytes = 1000 * kib;

/// A counter whose state counts as one KiB for each unit of its sum. It is active while it has a reminder.
class sized_counter final : public runtime::aggregate_type {
  using held = runtime::entity_state;

 public:
  const schema::aggregate_contract& contract() const override { return rules_->contract(); }
  std::unique_ptr<held> create() const override { return rules_->create(); }
  result<std::vector<runtime::encoded_event>> handle(held& state, bytes_view command,
                                                     const runtime::context& ctx) const override {
    return rules_->handle(state, command, ctx);
  }
  result<void> replay(held& state, bytes_view event) const override { return rules_->replay(state, event); }
  bytes encode(const held& state) const override { return rules_->encode(state) + bytes(padding_bytes, '\0'); }
  result<std::unique_ptr<held>> decode(bytes_view data) const override { return rules_->decode(data); }
  timestamp wake_at(const held& state) const override { return rules_->wake_at(state); }
  bytes wake_command(const held& state) const override { return rules_->wake_command(state); }
  bool active(const held& state) const override { return wake_at(state) != timestamp{}; }
  std::size_t size_bytes(const held& state) const override {
    counter::state value;
    REQUIRE(counter::contract::decode(rules_->encode(state), value).has_value());
    return static_cast<std::size_t>(value.sum) * kib;
  }

  std::size_t padding_bytes = 0;  ///< of an encoded state

 private:
  const std::shared_ptr<const runtime::aggregate_type> rules_ = make_counter();
};

runtime::limits small_budget() {
  runtime::limits bounds;
  bounds.live_entities_bytes_max = share_bytes;
  return bounds;
}

struct budget_fixture {
  std::shared_ptr<sized_counter> type = std::make_shared<sized_counter>();
  shard_world world{small_budget(), type};

  void grow(const std::string& id, std::int64_t size_kib) {
    const auto answer = world.send(id, counter::add{size_kib});
    world.settle();
    REQUIRE(receipt_of(answer).version > 0);
  }
  /// Stores the entities "0", "1", … with 100 KiB each.
  void fill(int count) {
    for (int i = 0; i < count; ++i) grow(std::to_string(i), 100);
  }
  /// Makes two entities exceed the share with records that are not committed.
  void exceed_share_while_writing() {
    for (const auto* id : {"x", "y"}) world.send(id, counter::add{800});
    REQUIRE(live_bytes() > share_bytes);
  }
  std::size_t live_bytes() const { return static_cast<std::size_t>(world.measured.entities_live_bytes.value()); }
  std::uint64_t loads() const { return world.measured.entities_loaded.value(); }
};

TEST_CASE_FIXTURE(budget_fixture, "memory: a record without a request counts as uncommitted until its batch ends") {
  fill(2);
  for (const auto* id : {"0", "1"})
    world.shard().record_state(counter_key(id), [](const result<void>& added) { CHECK(added.has_value()); });
  CHECK(world.measured.records_uncommitted.value() == 2);
  SUBCASE("by a commit") { world.settle(); }
  SUBCASE("by a failure") { world.shard().on_failed({error_kind::unavailable, "disk_full", "the disk is full"}); }
  CHECK(world.measured.records_uncommitted.value() == 0);
}

TEST_CASE_FIXTURE(budget_fixture, "memory budget: a shard with ten times more data than its share stays within it") {
  for (int i = 0; i < 100; ++i) {
    grow(std::to_string(i), 100);
    CHECK(live_bytes() <= share_bytes);
  }
  for (int i = 0; i < 100; ++i) {
    CHECK(world.sum_of(std::to_string(i)) == 100);
    CHECK(live_bytes() <= share_bytes);
  }
  CHECK(world.measured.entities_live.value() == 9);
  world.advance(std::chrono::minutes{11});
  CHECK(live_bytes() == 0);
}

TEST_CASE_FIXTURE(budget_fixture, "memory budget: an entity that grows evicts the longest unused one") {
  fill(9);
  grow("8", 100);
  CHECK(world.measured.entities_live.value() == 8);
  const auto before = loads();
  CHECK(world.sum_of("1") == 100);
  CHECK(loads() == before);
  CHECK(world.sum_of("0") == 100);
  CHECK(loads() == before + 1);
}

TEST_CASE_FIXTURE(budget_fixture, "memory budget: an entity above the share stays in memory beside small ones") {
  for (int i = 0; i < 3; ++i) grow("large", 1000);
  fill(4);
  const auto before = loads();
  for (int i = 0; i < 4; ++i) {
    CHECK(world.sum_of("large") == 3000);
    CHECK(world.sum_of(std::to_string(i)) == 100);
  }
  CHECK(loads() == before);
  CHECK(world.measured.entity_bytes_peak.value() > 3000 * 1024);
}

TEST_CASE_FIXTURE(budget_fixture, "memory budget: entities above the share take turns, and lose nothing") {
  for (int round = 0; round < 3; ++round)
    for (const auto* id : {"a", "b"}) {
      grow(id, 1000);
      CHECK(world.measured.entities_live.value() == 1);
    }
  CHECK(world.sum_of("a") == 3000);
  CHECK(world.sum_of("b") == 3000);
}

TEST_CASE_FIXTURE(budget_fixture, "memory budget: remembered command IDs count") {
  grow("a", 1);
  const auto before = live_bytes();
  for (int i = 0; i < 100; ++i) world.send("a", counter::touch{}, "command-" + std::to_string(i));
  world.settle();
  CHECK(live_bytes() > before + 100 * sizeof(runtime::remembered_command));
}

TEST_CASE_FIXTURE(budget_fixture, "memory budget: many entities that must stay do not hide the others") {
  for (int i = 0; i < 200; ++i)
    world.send("active-" + std::to_string(i), counter::remind_at{world.time.now() + std::chrono::hours{1}});
  world.settle();
  fill(30);
  world.advance(std::chrono::seconds{5});
  CHECK(live_bytes() <= share_bytes);
  CHECK(world.measured.entities_live.value() > 200);
}

TEST_CASE_FIXTURE(budget_fixture, "memory budget: loads in progress take a quarter of the share at most") {
  fill(30);
  std::vector<shard_world::view_answer> answers;
  answers.reserve(20);
  for (int i = 0; i < 20; ++i) answers.push_back(world.look(std::to_string(i)));
  CHECK(world.recoveries_waiting() == 3);  // of 64 KiB each, which is assumed until one has been loaded
  world.settle();
  CHECK(std::ranges::all_of(answers, [](const auto& answer) { return *answer && answer->value().has_value(); }));
}

TEST_CASE_FIXTURE(budget_fixture, "memory budget: a shard that cannot evict loads one entity per commit") {
  fill(30);
  exceed_share_while_writing();
  const auto first = world.send("0", counter::add{1}), second = world.send("1", counter::add{1});
  REQUIRE(world.recoveries_waiting() == 1);
  world.recover_one();
  CHECK(world.recoveries_waiting() == 0);

  SUBCASE("the commit lets the next one load") {
    world.settle();
    CHECK(receipt_of(first).version == 2);
    CHECK(receipt_of(second).version == 2);
  }
  SUBCASE("a stalled disk does not delay the response beyond the deadline") {
    world.advance_without_disk(std::chrono::seconds{11});
    CHECK(code_of(second) == "deadline_passed");
    world.settle();
    CHECK(world.sum_of("1") == 100);
  }
  SUBCASE("a shard that steps down rejects what waits") {
    world.shard().step_down({error_kind::unavailable, "leadership_lost", "another node leads"});
    CHECK(code_of(second) == "leadership_lost");
    CHECK(live_bytes() == 0);
  }
}

TEST_CASE_FIXTURE(budget_fixture, "memory budget: the states of reads that wait for a commit are bounded") {
  type->padding_bytes = runtime::commit_pipeline::withheld_states_bytes_max / 2;
  world.send("a", counter::add{1});
  const auto first = world.look("a"), second = world.look("a"), third = world.look("a");
  CHECK_FALSE(third->has_value());
  world.send("a", counter::add{1});
  world.settle();
  // The third read has waited without a state, so it shows the later one.
  for (const auto& [view, version] : {std::pair{first, 1U}, {second, 1U}, {third, 2U}}) {
    REQUIRE(view->has_value());
    REQUIRE(view->value().has_value());
    CHECK(view->value()->version == version);
  }
}

TEST_CASE("size estimate: small events rarely measure a large state") {
  runtime::size_estimate estimate;
  estimate.on_measured(100 * kib);
  int measurements = 0;
  for (int i = 0; i < 10'000; ++i) {
    estimate.on_record(32);
    if (!estimate.needs_measurement()) continue;
    estimate.on_measured(100 * kib);
    ++measurements;
  }
  CHECK(measurements == 25);
}

TEST_CASE("size estimate: it follows a state that grows steadily, also by far more than its events") {
  std::mt19937_64 random(7);
  for (int round = 0; round < 100; ++round) {
    const std::size_t event_bytes = 16 + random() % 200, growth_bytes = random() % 10'000;
    std::size_t actual_bytes = 100;
    runtime::size_estimate estimate;
    estimate.on_measured(actual_bytes);
    bool stays_close = true;
    for (int i = 0; i < 1000; ++i) {
      actual_bytes += growth_bytes;
      estimate.on_record(event_bytes);
      if (estimate.needs_measurement()) estimate.on_measured(actual_bytes);
      stays_close &= estimate.size_bytes() >= actual_bytes && estimate.size_bytes() <= actual_bytes + actual_bytes / 8;
    }
    CAPTURE(round);
    CHECK(stays_close);
  }
}

}  // namespace
}  // namespace bv::test::memory_budget
