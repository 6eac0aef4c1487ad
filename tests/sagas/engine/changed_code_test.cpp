// covers: runtime/log/deployments.cpp
#include <doctest/doctest.h>

#include "runtime/log/deployments.hpp"
#include "sagas/engine/reaction.hpp"
#include "storage/memory_store.hpp"
#include "tests/sagas/engine/shop.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

TEST_CASE("changed code: a run whose steps were reordered or renamed is parked before any call") {
  for (const bool renamed : {false, true}) {
    saga_world world({sale()});
    world.add_service("bank");
    REQUIRE(world.start("sale", "B1", two_fruits));
    definition changed = sale();
    if (renamed)
      changed.steps[0].name = "other";
    else
      std::swap(changed.steps[0], changed.steps[1]);
    world.install({changed});
    world.crash();
    world.run_for(1s);
    const auto effects = world.effects();
    CHECK(effects.size() == 3);  // the first step's calls were in flight at the crash
    REQUIRE(world.tell("sale-B1", run::redrive{}));
    world.run_for(1s);
    REQUIRE(world.status("sale-B1") == run::status::parked);
    CHECK(world.saga("sale-B1").fault->code == "saga_steps_changed");
    CHECK(world.effects() == effects);
    world.install({sale()});
    world.crash();
    REQUIRE(world.tell("sale-B1", run::redrive{}));
    world.run_until_quiet();
    CHECK(world.status("sale-B1") == run::status::completed);
  }
}

TEST_CASE("deadline: the default covers a signal's timeout, and a shorter one is reported") {
  auto rental = saga<std::remove_cv_t<decltype(two_fruits)>>("rental", version{1}).step("wait").await_signal("pulled");
  CHECK(timeout_warnings(rental).size() == 1);
  CHECK(definition(rental.timeout(10s)).deadline == 30s);
  CHECK(timeout_warnings(rental.timeout(10min)).empty());
  saga_world world({rental});
  REQUIRE(world.start("rental", "1", two_fruits));
  world.run_for(9min);
  CHECK(world.status("rental-1") == run::status::running);
  world.run_for(2min);
  CHECK(world.saga("rental-1").fault->code == "signal_timeout");
  CHECK(definition(rental.deadline(30s)).deadline == 30s);
  CHECK(timeout_warnings(rental).size() == 1);
}

/// A node with two shards of ten events each. Times are plain numbers.
struct deployed_node final : runtime::event_log {
  std::uint16_t shard_count() const override { return 2; }
  storage::event_offset end(storage::shard_id) const override { return storage::event_offset{events}; }
  result<runtime::event_page> read(storage::shard_id, storage::event_offset after, std::size_t,
                                   std::span<const runtime::event_interest> wanted) override {
    runtime::event_page page;
    page.events.resize(wanted.empty() ? 1 : wanted_events);
    for (auto& event : page.events) event.at = timestamp{} + between_events * static_cast<int>(after.value);
    return page;
  }
  result<std::vector<runtime::logged_event>> history(const entity_key&, std::uint64_t, std::size_t) override {
    return {};
  }
  std::shared_ptr<void> follow(growth_handler) override { return {}; }

  runtime::deployments view() { return {*store.log, *this, handlers, notes, started_at, {}, joins}; }
  /// Restarts with one more subscription, if it is named.
  void start(std::int64_t time, const std::string& added = {}) {
    started_at = {time};
    if (!added.empty()) handlers.push_back(make_reactions(added, {sagas::reaction{"start", "dock", 0, false, {}}}, {}));
    REQUIRE(view().record());
  }
  /// Whether the newest subscription skips such an event of shard 0.
  bool skips(std::int64_t time, std::uint64_t offset = 1) {
    runtime::logged_event event;
    event.at = {time};
    event.offset = storage::event_offset{offset};
    return view().history_of(*handlers.back(), {})->contains(event);
  }
  void progress(const char* name) { store.log->write_cursor(name, storage::shard_id{1}, storage::event_offset{5}); }
  void hear(deployed_node& peer) {
    REQUIRE(peer.view().announce([&](storage::shard_id shard, const std::string& name, storage::event_offset value) {
      store.log->write_cursor(name, shard, std::max(value, *store.log->read_cursor(name, shard)));
    }));
  }

  std::uint64_t events = 10;
  std::size_t wanted_events = 0;
  duration between_events = 1s;
  bool joins = false;
  timestamp started_at;
  storage::memory_disk disk{2};
  storage::store store = *storage::open_memory_store(disk);
  std::vector<std::shared_ptr<runtime::event_handler>> handlers;
  runtime::note_handler notes = [](const runtime::note&) {};
};

TEST_CASE("deployments: only what was stored before the first start is history") {
  deployed_node node;
  node.start(50);
  node.start(100, "new");
  CHECK(node.skips(99));
  node.events = 20;
  node.start(200);
  CHECK(node.skips(99));
  CHECK(!node.skips(100));
  CHECK(!node.skips(60, 11));  // the clock was set back
}

TEST_CASE("deployments: a subscription that returns skips from its first removal to its first return") {
  deployed_node first, second;
  for (auto* node : {&first, &second}) node->start(50, "saga");
  for (const int round : {100, 200}) {
    for (auto* node : {&first, &second}) node->handlers.clear();
    second.start(round);
    first.start(round + 10);
    first.start(round + 20, "saga");
    if (round == 100) second.hear(first);
    second.start(round + 30, "saga");
    first.hear(second);
    second.hear(first);
  }
  for (auto* node : {&first, &second}) {
    for (const int time : {100, 119, 200, 219}) CHECK(node->skips(time));
    for (const int time : {99, 120, 199, 220}) CHECK(!node->skips(time));
  }
}

TEST_CASE("deployments: in data of an earlier version, a subscription is new only if it cannot have run") {
  deployed_node node;
  node.handlers.push_back(make_reactions("other", {}, {}));
  bool is_new = false;
  SUBCASE("no cursor was written yet") {}
  SUBCASE("it has a cursor on another shard") { node.progress("saga"); }
  SUBCASE("it may be stuck on its first event") {
    node.progress("other");
    node.wanted_events = 1;
  }
  SUBCASE("a crash may have lost its first cursor") {
    node.progress("other");
    node.between_events = 10ms;
  }
  SUBCASE("it would have a cursor") {
    node.progress("other");
    is_new = true;
  }
  node.start(100, "saga");
  CHECK(node.skips(99) == is_new);
}

TEST_CASE("deployments: a node that is deployed later, or joins, takes the earliest time") {
  for (const bool joins : {false, true}) {
    deployed_node first, second;
    first.start(50);
    first.start(100, "new");
    second.joins = joins;
    second.start(50);
    second.start(200, "new");
    first.hear(second);
    second.hear(first);
    for (auto* node : {&first, &second}) {
      CHECK(node->skips(99));
      CHECK(!node->skips(150));
    }
  }
}

}  // namespace
}  // namespace bv::sagas::testing
