// covers: runtime/region/control/lost_export.cpp
#include <doctest/doctest.h>

#include <map>

#include "runtime/cluster/members.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "runtime/region/control/record.hpp"
#include "runtime/region/merge/backlog.hpp"
#include "runtime/region/site.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/batch.hpp"
#include "storage/memory_store.hpp"
#include "tests/runtime/counter_type.hpp"
#include "tests/runtime/hand_clock.hpp"

namespace bv::runtime::region {
namespace {

/// A data directory with one shard, whose steps fail once `steps_left` is used up.
struct failing_folder : site_folder {
  struct failing_cell final : durable_cell {
    explicit failing_cell(failing_folder& owner) : folder(owner) {}
    result<std::optional<bytes>> read() override { return value.read(); }
    result<void> write(bytes_view data) override {
      return folder.take_step().and_then([&] { return value.write(data); });
    }
    failing_folder& folder;
    memory_cell value;
  };

  result<void> take_step() {
    if (steps_left-- > 0) return {};
    return failure(error_kind::internal, "write_failed", "the test's crash");
  }
  durable_cell& cell(std::string_view name) override {
    return cells.try_emplace(std::string(name), *this).first->second;
  }
  result<storage::store> open_main() override {
    BV_TRY(take_step());
    return storage::open_memory_store(main, {.catches_up = false});
  }
  result<void> remove_derived() override {
    BV_TRY(take_step());
    return storage::open_memory_store(main, {.catches_up = false, .rebuilds = true}).map([](const auto&) {});
  }
  result<void> set_log_aside(std::string_view) override { return failure(error_kind::internal, "unexpected", ""); }
  result<storage::store> open_local(bool) override { return storage::open_memory_store(local); }
  result<void> remove_local() override { return take_step(); }
  result<std::string> write_export(std::string_view name, const std::function<result<bytes>()>& next) override {
    BV_TRY(take_step());
    exported.clear();
    for (auto chunk = next(); chunk && !chunk->empty(); chunk = next()) exported += *chunk;
    return std::string(name);
  }

  int steps_left = 1000;
  storage::memory_disk main{1}, local{1};
  std::map<std::string, failing_cell> cells;
  bytes exported;
};

struct deaf_listener final : storage::journal_listener {
  void on_durable(storage::shard_id, storage::log_index) override {}
  void on_failed(storage::shard_id, storage::log_index, const error&) override {}
};

/// Its log has three batches, of which the promotion keeps one.
struct promoted_folder : failing_folder {
  static constexpr std::uint64_t epoch = storage::restore_epoch_min + 7;

  promoted_folder() {
    deaf_listener listener;
    auto store = open_main().value();
    store.log->listen({}, listener);
    std::uint64_t index = 0;
    for (const auto& entity :
         {std::string("default/counter/kept"), std::string("default/counter/lost"), members::key().text()}) {
      ++index;
      storage::batch_builder batch(storage::log_index{index}, storage::event_offset{index});
      const auto payload = test::counter::contract::encode(test::counter::event(test::counter::added{5}));
      const storage::event_view event{0, payload};
      batch.add({.entity = entity, .version = 1, .principal = "alice", .event_count = 1}, {&event, 1});
      const timestamp stamp{static_cast<std::int64_t>(index)};
      store.log->append({}, storage::log_index{index}, std::move(batch).finish(storage::term_number{1}, stamp));
    }
    REQUIRE(store.close());
  }
  void plan(role from, step next, const std::string& promoted_region) {
    const promotion made{.epoch = epoch,
                         .region = promoted_region,
                         .cut_ns = 1,
                         .charter = {.cluster = 3, .shards = 1, .founders = {{4, "a", "a:1"}}},
                         .encoded_cut = encode_cut({{timestamp{1}, {storage::log_index{1}}}})};
    REQUIRE(write_state(
        cell(state_cell),
        {.deployment = "shop", .region = "east", .role = from, .record = {made}, .step = next, .caught_up = true}));
  }
  result<prepared_site> start(int steps = 1000) {
    steps_left = steps;
    auto prepared = prepare(options, *this, {test::make_counter()}, time, [](const note&) {});
    steps_left = 1000;
    return prepared;
  }
  std::uint64_t last_index() { return open_main().value().log->bounds({}).last.value; }

  site_options options{.deployment = "shop", .region = "east", .node = "a", .shards = 1};
  test::hand_clock time;
};

constexpr int preparation_steps_max = 12;

}  // namespace

TEST_CASE("region start: a rejoin exports the lost commands and truncates, whichever step a crash interrupts") {
  for (int steps = 0; steps <= preparation_steps_max; ++steps) {
    CAPTURE(steps);
    promoted_folder folder;
    folder.plan(role::fenced, step::export_lost, "west");
    CHECK((folder.start(steps) || steps < preparation_steps_max));
    const auto prepared = folder.start().value();
    CHECK(prepared.role == role::follower);
    CHECK(prepared.stored.epoch == promoted_folder::epoch);
    CHECK(prepared.stored.last_rejoin.lost_commands == 1);
    CHECK(read_backlog(folder.cell(backlog_cell)).value().size() == 1);
    CHECK(prepared.stored.last_rejoin.file == "lost-1099511627783.jsonl");
    CHECK(folder.exported ==
          R"({"entity":"default/counter/lost","version":1,"principal":"alice","merged":true,)"
          R"("events":[{"eventId":"0-2","eventType":"test.counter.added.v1","payload":{"amount":5}}]})"
          "\n");
    CHECK(folder.last_index() == 1);
  }
}

TEST_CASE("region start: a rejoin warns about lost commands whose application is off") {
  promoted_folder folder;
  folder.plan(role::fenced, step::export_lost, "west");
  std::string logged;
  REQUIRE(prepare(folder.options, folder, {}, folder.time, [&](const note& line) { logged += line.message; }));
  CHECK(logged.find("1 lost commands have types that this node does not host") != std::string::npos);
}

TEST_CASE("region start: a promotion truncates and takes its seat, whichever step a crash interrupts") {
  for (int steps = 0; steps <= preparation_steps_max; ++steps) {
    CAPTURE(steps);
    promoted_folder folder;
    folder.options.starts_as = role::follower;
    REQUIRE(folder.start());
    folder.plan(role::follower, step::promote, "east");
    CHECK((folder.start(steps) || steps < preparation_steps_max));
    const auto prepared = folder.start().value();
    CHECK(prepared.role == role::primary);
    CHECK(prepared.seat_id.value == 4);
    CHECK(folder.last_index() == 1);
    CHECK(storage::epoch_of(storage::stored_term(*folder.open_main().value().log, {})) == promoted_folder::epoch);
  }
}

TEST_CASE_FIXTURE(promoted_folder, "region start: a primary resumes, except at its first start and at its promotion") {
  SUBCASE("first start") {}
  SUBCASE("promotion") {
    options.starts_as = role::follower;
    REQUIRE(start());
    plan(role::follower, step::promote, "east");
  }
  CHECK_FALSE(start().value().resumes_as_primary);
  CHECK(start().value().resumes_as_primary);
}

TEST_CASE_FIXTURE(promoted_folder, "region start: the stored role counts, and a foreign or corrupt one is rejected") {
  options.deployment = "shpo";
  REQUIRE(start());
  options.deployment = "shop";
  CHECK(start().value().stored.deployment == "shop");
  options.starts_as = role::follower;
  CHECK(start().value().role == role::primary);
  options.region = "west";
  const auto code = [&] {
    const auto prepared = start();
    return prepared ? "" : prepared.error().code;
  };
  CHECK(code() == "region_mismatch");
  auto data = cell(state_cell).read().value().value_or("");
  data.at(16) ^= 1;
  REQUIRE(cell(state_cell).write(data));
  CHECK(code() == "region_state_corrupt");
}

}  // namespace bv::runtime::region
