// covers: runtime/node/expiry/retention_runner_expiry.cpp runtime/stored_data/key_expiry.cpp
#include <doctest/doctest.h>

#include <map>
#include <set>

#include "runtime/shard_of.hpp"
#include "runtime/stored_data/log_pages.hpp"
#include "sagas/engine/engine.hpp"
#include "sagas/engine/saga_list.hpp"
#include "storage/expiry.hpp"
#include "tests/runtime/node_world.hpp"
#include "tests/storage/batches.hpp"

namespace bv::test::expiry_tests {

using namespace std::chrono_literals;
namespace run = sagas::run;
using shard_logs = std::vector<std::map<storage::log_index, bytes>>;
using id_set = std::set<std::string>;

/// Its runs complete when they get the signal "go".
sagas::definition waiting_saga() {
  sagas::definition made{.name = "job", .deadline = {}};
  made.decode_input = [](bytes_view) -> result<sagas::saga_input> { return sagas::saga_input(); };
  made.steps.push_back({.name = "wait", .signal = "go"});
  return made;
}

/// Finished runs expire after an hour, and are dropped two hours later.
struct run_world : node_world {
  explicit run_world(storage::memory_disk& on, duration elapsed = {}) : node_world(on) {
    retention = {.rules = {{"saga", 1h}}, .way_back = 2h, .rest = 1min};
    aggregates.push_back(sagas::make_saga(sagas::make_engine({.definitions = {waiting_saga()}})));
    time.advance(elapsed);
  }
  void boot(std::vector<std::shared_ptr<runtime::event_handler>> handlers = {}) {
    start({sagas::saga_view().rules}, std::move(handlers));
  }
  void age(duration by) {
    for (duration gone{}; gone < by; gone += 1min) {
      for (int step = 0; step < 20; ++step) advance(3s);
      for (storage::shard_id shard{0}; shard.value < shard_count; shard = shard.next())
        for (auto& batch : log_of(shard)) originals[shard.value].try_emplace(batch.index, std::move(batch.data));
    }
  }
  std::vector<storage::log_entry> log_of(storage::shard_id shard) const {
    return runtime::read_page(*store.log, shard, {}, store.log->bounds(shard).last).value();
  }

  static entity_key run_key(const std::string& id) { return entity_key::trusted("default", "saga", id); }
  result<runtime::receipt> send(const entity_key& to, bytes command, std::string key = {}, std::string principal = {}) {
    std::optional<result<runtime::receipt>> response;
    node->entities().ask({.entity = to,
                          .command = std::move(command),
                          .command_id = std::move(key),
                          .from = {.principal = std::move(principal), .source = runtime::origin::node}},
                         [&](result<runtime::receipt> got) { response = std::move(got); });
    run();
    REQUIRE(response);
    return *response;
  }
  /// Whether it started a run.
  bool start_run(const std::string& id) {
    return !send(run_key(id), run::contract::encode(run::command(run::start{.definition = "job"})))
                .value()
                .events.empty();
  }
  void finish_run(const std::string& id) {
    REQUIRE(send(run_key(id), run::contract::encode(run::command(run::receive{"go", ""}))));
    REQUIRE(status_of(id) == run::status::completed);
  }
  run::status status_of(const std::string& id) {
    std::optional<result<runtime::entity_view>> view;
    node->entities().view({.entity = run_key(id)}, [&](result<runtime::entity_view> got) { view = std::move(got); });
    run();
    REQUIRE((view && *view));
    run::state state;
    REQUIRE(run::contract::decode((*view)->state, state));
    return state.status;
  }

  /// The index entries of the list, and so one for each listed run.
  std::multiset<std::string> listed() {
    std::multiset<std::string> ids;
    REQUIRE(node->projection_of("saga_list")->scan("a/", "a0", false, [&](bytes_view, bytes_view id) {
      ids.emplace(id);
      return true;
    }));
    return ids;
  }
  id_set indexed() {
    id_set ids;
    for (storage::shard_id shard{0}; shard.value < shard_count; shard = shard.next()) {
      const auto keys = store.derived->list(shard, "default", "saga", "", 1000).value();
      for (const auto& key : keys) ids.emplace(key.id());
    }
    return ids;
  }
  /// By run, the number of its first records in the log.
  std::map<std::string, int> logged() {
    std::map<std::string, int> found;
    for (storage::shard_id shard{0}; shard.value < shard_count; shard = shard.next())
      for (const auto& batch : log_of(shard))
        REQUIRE(runtime::visit_batch_records(batch.data, [&](const auto& record, const auto&) -> result<void> {
          if (runtime::type_of_record(record) == "saga")
            found[std::string(entity_key::parse(record.entity)->id())] += record.previous.value == 0;
          return {};
        }));
    return found;
  }
  /// Exactly these runs exist, and nothing is stored of any other.
  void check_only(const id_set& ids) {
    std::map<std::string, int> once;
    for (const auto& id : ids) once[id] = 1;
    CHECK(logged() == once);
    CHECK(indexed() == ids);
    CHECK(listed() == std::multiset<std::string>(ids.begin(), ids.end()));
  }

  shard_logs originals{shard_count};  ///< each batch as it was first seen
};

TEST_CASE("run expiry: a finished run leaves nothing, and one that waits keeps its history") {
  storage::memory_disk disk(node_world::shard_count);
  run_world world(disk);
  world.boot();
  world.age(1h);
  for (const auto* id : {"done", "slow", "waiting"}) REQUIRE(world.start_run(id));
  world.finish_run("done");
  world.age(55min);
  CHECK_FALSE(world.start_run("done"));
  world.age(15min);
  CHECK(world.status_of("done") == run::status::unstarted);
  CHECK(world.listed() == std::multiset<std::string>{"slow", "waiting"});
  CHECK(world.logged().contains("done"));  // for a restore
  world.age(3h);
  world.check_only({"slow", "waiting"});
  world.finish_run("slow");
  world.age(4h);
  world.check_only({"waiting"});
  CHECK(world.node->events().history(run_world::run_key("waiting"), 0, 10).value().size() == 1);
}

TEST_CASE("run expiry: an ID that is used again before the records are dropped names a new run") {
  storage::memory_disk disk(node_world::shard_count);
  run_world world(disk);
  world.boot();
  REQUIRE(world.start_run("again"));
  world.finish_run("again");
  world.age(90min);
  CHECK(world.start_run("again"));
  world.age(4h);
  CHECK(world.status_of("again") == run::status::running);
  world.check_only({"again"});
}

TEST_CASE("run expiry: runs do not age while a subscription can repeat the event that started them") {
  struct blocked final : runtime::event_handler {
    bool is_blocked = true;
    std::string name() const override { return "blocked"; }
    std::vector<runtime::event_interest> interests() const override { return {{"counter"}}; }
    void handle(const runtime::logged_event&, runtime::gateway&, std::function<void(result<void>)> done) override {
      done(is_blocked ? failure(error_kind::unavailable, "not_now", "blocked") : result<void>());
    }
  };
  storage::memory_disk disk(node_world::shard_count);
  run_world world(disk);
  const auto subscription = std::make_shared<blocked>();
  world.boot({subscription});
  REQUIRE(world.add("cause", 1));
  REQUIRE(world.start_run("effect"));
  world.finish_run("effect");
  world.age(3h);
  CHECK_FALSE(world.start_run("effect"));
  CHECK(world.notes.back().find("the subscription 'blocked'") != std::string::npos);
  subscription->is_blocked = false;
  world.age(30min);
  CHECK(world.status_of("effect") == run::status::unstarted);
}

TEST_CASE("run expiry: after an outage, a start can be repeated for an hour") {
  storage::memory_disk disk(node_world::shard_count);
  {
    run_world before(disk);
    before.boot();
    REQUIRE(before.start_run("done"));
    before.finish_run("done");
  }
  run_world world(disk, 100h);
  world.boot();
  world.age(55min);
  CHECK_FALSE(world.start_run("done"));
  world.age(15min);
  CHECK(world.status_of("done") == run::status::unstarted);
}

TEST_CASE("run expiry: no mix of original and reduced batches brings a run back") {
  constexpr int run_count = 16;
  shard_logs originals, reduced(node_world::shard_count);
  id_set waiting;
  {
    storage::memory_disk disk(node_world::shard_count);
    run_world world(disk);
    world.boot();
    for (int i = 0; i < run_count; ++i) REQUIRE(world.start_run(std::to_string(i)));
    for (int i = 0; i < run_count; ++i) {
      world.age(10min);
      if (i % 4 != 0) world.finish_run(std::to_string(i));
      if (i % 4 == 0) waiting.insert(std::to_string(i));
    }
    world.age(90min);
    REQUIRE(world.start_run("15"));
    waiting.insert("15");
    world.age(3h);
    world.check_only(waiting);
    originals = world.originals;
    for (storage::shard_id shard{0}; shard.value < node_world::shard_count; shard = shard.next())
      for (const auto& batch : world.log_of(shard)) reduced[shard.value][batch.index] = batch.data;
  }
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    storage::memory_disk disk(node_world::shard_count);
    {
      auto store = storage::open_memory_store(disk).value();
      storage::recording_listener listener;
      for (storage::shard_id shard{0}; shard.value < node_world::shard_count; shard = shard.next()) {
        store.log->listen(shard, listener);
        for (const auto& [index, original] : originals[shard.value]) {
          const auto less = reduced[shard.value].find(index);
          const bool is_reduced = less != reduced[shard.value].end() && random.below(2) == 0;
          store.log->append(shard, index, is_reduced ? less->second : original);
        }
      }
      REQUIRE(store.close());
    }
    run_world world(disk, 8h);
    world.boot();
    for (int i = 0; i < run_count; ++i) {
      const auto id = std::to_string(i);
      CHECK(world.status_of(id) == (waiting.contains(id) ? run::status::running : run::status::unstarted));
    }
    world.age(10min);
    world.check_only(waiting);
  }
}

TEST_CASE("run expiry: runs must be kept for as long as idempotency keys") {
  const std::vector<std::shared_ptr<const runtime::aggregate_type>> types{sagas::make_saga(sagas::make_engine({}))};
  const std::vector<std::shared_ptr<const runtime::projection>> list{sagas::saga_view().rules};
  const std::vector<runtime::retention_rule> rules{{"saga", 24h}};
  CHECK(runtime::check_retention(rules, types, list, 24h));
  CHECK(runtime::check_retention(rules, types, list, 25h).error().code == "retention_impossible");
}

TEST_CASE("key expiry: an idle entity forgets the keys of clients, and keeps the IDs of sagas") {
  constexpr int key_count = 40;
  storage::memory_disk disk(node_world::shard_count);
  run_world world(disk);
  world.retention.rules.clear();
  world.boot();
  const auto key = counter_key("idle");
  const auto add = counter::contract::encode(counter::command(counter::add{1}));
  for (int i = 0; i < key_count; ++i) REQUIRE(world.send(key, add, "key-" + std::to_string(i), "ada"));
  REQUIRE(world.send(key, add, "job-1#0.0a"));
  const auto snapshot_bytes = [&] {
    const auto row = world.store.derived->find(runtime::shard_of(key, node_world::shard_count), key).value();
    return row->newest_snapshot.value().data.size();
  };
  world.age(23h);
  const auto with_keys = snapshot_bytes();
  CHECK(world.send(key, add, "key-0", "ada")->repeated);
  world.age(5h);
  CHECK(snapshot_bytes() < with_keys / 10);
  CHECK(world.send(key, add, "job-1#0.0a")->repeated);
  CHECK_FALSE(world.send(key, add, "key-39", "ada")->repeated);
}

TEST_CASE("key expiry: a state record with keys is replaced, so an idle entity ends with one small record") {
  storage::memory_disk disk(node_world::shard_count);
  run_world world(disk);
  world.retention.rules = {{"counter", 25h}};
  world.boot();
  const auto key = counter_key("idle");
  const auto add = counter::contract::encode(counter::command(counter::add{1}));
  REQUIRE(world.send(key, add));
  world.age(24h);
  for (int i = 0; i < 40; ++i) REQUIRE(world.send(key, add, "key-" + std::to_string(i), "ada"));
  const auto state_sizes = [&] {
    std::vector<std::size_t> sizes;
    for (const auto& batch : world.log_of(runtime::shard_of(key, node_world::shard_count)))
      REQUIRE(runtime::visit_batch_records(batch.data, [&](const auto& record, const auto&) -> result<void> {
        if (!record.state.empty()) sizes.push_back(record.state.size());
        return {};
      }));
    return sizes;
  };
  world.age(2h);
  const auto with_keys = state_sizes().at(0);
  world.age(28h);
  REQUIRE(state_sizes().size() == 1);
  CHECK(state_sizes().front() < with_keys / 10);
}

}  // namespace bv::test::expiry_tests
