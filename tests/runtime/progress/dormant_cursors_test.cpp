// covers: runtime/log/log_waker.hpp runtime/log/reader_progress.hpp
#include <chrono>
#include <memory>
#include <vector>

#include "runtime/log/log_waker.hpp"
#include "runtime/read_models/cursor_key.hpp"
#include "runtime/shard_of.hpp"
#include "tests/runtime/node_world.hpp"
#include "tests/runtime/order/skewed_cluster.hpp"

namespace bv::test {
namespace {

using namespace std::chrono_literals;

constexpr std::uint16_t added_kind = 0, reminder_set_kind = 1;
constexpr counter::remind_at distant_reminder{timestamp{4'000'000'000'000'000'000}};

/// By default it wants none of the events that node_world::add() causes.
class selective_handler final : public runtime::event_handler {
 public:
  explicit selective_handler(std::vector<std::uint16_t> kinds = {reminder_set_kind}) : kinds_(std::move(kinds)) {}
  std::string name() const override { return "selective"; }
  std::vector<runtime::event_interest> interests() const override { return {{"counter", kinds_}}; }
  void handle(const runtime::logged_event& event, runtime::gateway&, std::function<void(result<void>)> done) override {
    if (is_stuck) return done(failure(error_kind::unavailable, "not_now", "told to fail"));
    versions.push_back(event.version);
    done({});
  }

  bool is_stuck = false;
  std::vector<std::uint64_t> versions;  ///< of the handled events

 private:
  const std::vector<std::uint16_t> kinds_;
};

class reminder_sums final : public sums {
 public:
  std::vector<runtime::event_interest> interests() const override { return {{"counter", {reminder_set_kind}}}; }
};

storage::shard_id shard_of_a() { return runtime::shard_of(counter_key("a"), node_world::shard_count); }

std::uint64_t stored_cursor_of_a(storage::store& store) {
  return store.log->read_cursor("selective", shard_of_a()).value().value;
}

/// Ends the node as a crash does, but keeps all that it has written.
void kill_node(node_world& world) {
  world.node->abandon([] {});
  world.run();
  world.node.reset();
  REQUIRE(world.store.close());
}

TEST_CASE("dormant readers: other events cause no turn, no stored cursor and no lag") {
  const auto turns_of_commands = [](std::vector<std::shared_ptr<const runtime::projection>> models,
                                    std::vector<std::shared_ptr<runtime::event_handler>> handlers) {
    storage::memory_disk disk(4);
    node_world world(disk);
    world.start(std::move(models), std::move(handlers));
    int turns = 0;
    for (int i = 0; i < 20; ++i) {
      world.node->entities().ask({.entity = counter_key("a"),
                                  .command = counter::contract::encode(counter::command(counter::add{1})),
                                  .from = {.source = runtime::origin::node}},
                                 [](const result<runtime::receipt>& response) { CHECK(response); });
      world.actors.pass_to(world.passed += 200ms);
      while (world.actors.run_one()) ++turns;
    }
    const auto metrics = world.node->metrics();
    for (const auto& model : metrics.projections) CHECK(model.events_behind == 0);
    for (const auto& subscription : metrics.subscriptions) CHECK(subscription.events_behind == 0);
    CHECK(stored_cursor_of_a(world.store) == 0);
    return turns;
  };
  CHECK(turns_of_commands({std::make_shared<reminder_sums>()}, {std::make_shared<selective_handler>()}) ==
        turns_of_commands({}, {}));
}

TEST_CASE("dormant readers: a wanted event wakes them, and the lag begins with it") {
  storage::memory_disk disk(4);
  node_world world(disk);
  const auto handler = std::make_shared<selective_handler>();
  handler->is_stuck = true;
  world.start({std::make_shared<reminder_sums>()}, {handler});
  for (int i = 0; i < 20; ++i) world.add("a", 1);
  world.ask("a", distant_reminder);
  world.add("a", 1);
  CHECK(world.row("a") == "0");
  CHECK(world.node->metrics().subscriptions.at(0).events_behind == 2);
  handler->is_stuck = false;
  world.advance(1s);
  CHECK(handler->versions == std::vector<std::uint64_t>{21});
  CHECK(world.node->metrics().subscriptions.at(0).events_behind == 0);
}

TEST_CASE("dormant readers: their stored cursors stay within a bound of the log's end") {
  storage::memory_disk disk(4);
  node_world world(disk);
  world.start({std::make_shared<reminder_sums>()}, {std::make_shared<selective_handler>()});
  const auto interval = runtime::log_waker::checkpoint_interval(node_world::shard_count);
  for (std::uint64_t i = 0; i < 4 * interval; ++i) world.add("a", 1);
  CHECK(stored_cursor_of_a(world.store) > 3 * interval);
  const auto row = world.node->projection_of("sums")->get(runtime::cursor_key(shard_of_a()));
  CHECK(std::stoull(row.value().value()) > 2 * interval);
}

TEST_CASE("dormant readers: retention passes a dormant subscription, but not an event that it still wants") {
  storage::memory_disk disk(4);
  node_world world(disk);
  world.retention = {.rules = {{"counter", 1h}}, .way_back = 30min, .rest = 1min};
  const auto handler = std::make_shared<selective_handler>();
  handler->is_stuck = true;
  world.start({}, {handler});
  for (int i = 0; i < 5; ++i) world.add("a", 1);
  const auto kept_events = [&] {
    for (int i = 0; i < 60; ++i) world.advance(5min);
    return world.node->events().read_kept(shard_of_a(), {}, SIZE_MAX, {}).value().events.size();
  };
  CHECK(kept_events() == 0);
  CHECK(stored_cursor_of_a(world.store) == 0);
  world.add("a", 1);
  world.ask("a", distant_reminder);
  world.add("a", 1);
  CHECK(kept_events() == 2);
}

TEST_CASE("cursor history: a running node thins it") {
  storage::memory_disk disk(4);
  node_world world(disk);
  world.retention.way_back = 10s;
  const auto handler = std::make_shared<selective_handler>(std::vector{added_kind});
  world.start({}, {handler});
  for (int i = 0; i < 1000; ++i) {
    world.add("a", 1);
    world.advance(1s);
  }
  REQUIRE(handler->versions.size() == 1000);
  const auto is_history = [](std::string_view name) { return name.starts_with("history/"); };
  CHECK(world.store.log->sync_cursors(is_history).value().size() < 50);
}

TEST_CASE("dormant readers: after a crash, a subscription with a new kind gets it from its first unfinished event on") {
  storage::memory_disk disk(4);
  {
    node_world world(disk);
    const auto handler = std::make_shared<selective_handler>();
    handler->is_stuck = true;
    world.start({}, {handler});
    for (int i = 0; i < 5; ++i) world.add("a", 1);
    world.ask("a", distant_reminder);
    world.add("a", 1);
    kill_node(world);
  }
  node_world world(disk);
  const auto handler = std::make_shared<selective_handler>(std::vector{added_kind, reminder_set_kind});
  world.start({}, {handler});
  CHECK(handler->versions == std::vector<std::uint64_t>{6, 7});
}

TEST_CASE("dormant readers: a leader that stops tells the other nodes how far its subscriptions are") {
  skewed_cluster cluster(1);
  cluster.make_handler = [] { return std::make_shared<selective_handler>(); };
  cluster.start_all();
  cluster.pass(5s);
  for (int i = 0; i < 20; ++i) REQUIRE(cluster.add(cluster.any()));
  const storage::shard_id shard{0};
  auto& leader =
      *std::ranges::find_if(cluster.members, [&](auto& member) { return member.node->events().led_here(shard); });
  const auto end = leader.node->events().end(shard);
  REQUIRE(leader.store.log->read_cursor("selective", shard).value() < end);
  bool stopped = false;
  leader.node->stop([&] { stopped = true; });
  const auto is_known = [&](auto& member) { return member.store.log->read_cursor("selective", shard) == end; };
  const auto has_successor = [&](auto& member) { return &member != &leader && member.node->events().led_here(shard); };
  cluster.run_until([&] { return std::ranges::any_of(cluster.members, has_successor); });
  CHECK(std::ranges::all_of(cluster.members, is_known));
  cluster.run_until([&] { return stopped; });
  leader.node.reset();
}

}  // namespace
}  // namespace bv::test
