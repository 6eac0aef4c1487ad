// covers: runtime/entities/deletion.cpp
#include "runtime/stored_data/erasure_pass.hpp"

#include "base/schema/contract_files.hpp"
#include "runtime/inspection/inspector.hpp"
#include "runtime/random.hpp"
#include "runtime/upgrading.hpp"
#include "tests/roots.hpp"
#include "tests/runtime/log/mixed_log.hpp"
#include "tests/runtime/stored_data/purse_world.hpp"
#include "tests/storage/batches.hpp"

namespace bv::test {
namespace {

using namespace std::chrono_literals;
using shard_logs = std::vector<std::vector<storage::log_entry>>;

/// Stores the memo "secret of ID" in an event, in the reply that carries that event, and in a rejection.
void fill_purse(purse_world& world, const std::string& id) {
  world.emit(id, {purse::noted{"ada", "secret of " + id, world.time.now() + 2min}}, "note");
  REQUIRE_FALSE(world.send(id, purse::reject{}, "reject"));
  for (int i = 0; i < 12; ++i) world.emit(id, {purse::credited{1, "EUR"}});
}

void close_purse(purse_world& world, const std::string& id) { world.emit(id, {purse::closed{}}, "close"); }

void check_deleted(purse_world& world, const std::string& id) {
  for (const auto wanted : {runtime::consistency::stale, runtime::consistency::linearizable}) {
    const auto seen = world.view(id, wanted).value();
    CHECK(seen.deleted);
    CHECK(seen.version == 14);
  }
  CHECK((world.state(id) == purse::state{.owner = "ada", .closed = true}));
  CHECK(world.send(id, purse::emit{{purse::credited{1, "EUR"}}}, "new").error().code == "entity_deleted");
  const auto retry = world.send(id, purse::emit{{purse::closed{}}}, "close").value();
  CHECK(retry.repeated);
  CHECK(retry.payloads.size() == 1);
  CHECK(world.send(id, purse::reject{}, "reject").error().code == "rejected");
  CHECK(world.node->inside().version_of(purse_key(id)).value() == 0);
  CHECK(world.node->inside().state_at(purse_key(id), 1).error().code == "entity_deleted");
}

void write_logs(storage::memory_disk& disk, const shard_logs& logs) {
  auto store = storage::open_memory_store(disk).value();
  storage::recording_listener listener;
  for (std::size_t index = 0; index < logs.size(); ++index) {
    const storage::shard_id shard{static_cast<std::uint16_t>(index)};
    store.log->listen(shard, listener);
    for (const auto& batch : logs[shard.value]) store.log->append(shard, batch.index, batch.data);
  }
  REQUIRE(store.close());
}

/// A purse whose deleting event 0 is replaced by event 1. It has no rules.
struct replaced_deletion final : runtime::aggregate_type {
  explicit replaced_deletion(bool can_upcast) : converts(can_upcast) {}

  static schema::contract_set parse() {
    const std::string vocabulary = "protocols/schema/bv.capnp";
    const auto texts = schema::read_schema_texts(std::string(source_root()) + "/protocols/schema", "protocols/schema");
    const std::string text = R"(@0xb1e7c0a1d5f0f301; using Bv = import "/protocols/schema/bv.capnp";
$Bv.aggregate(domain = "test", name = "purse");
struct State { cents @0 :Int64; }
struct Close {}
struct End {}
struct Command { union { close @0 :Close; end @1 :End; } }
struct Closed {}
struct Ended {}
struct Event { union { closed @0 :Closed $Bv.deletes $Bv.replacedBy("ended"); ended @1 :Ended $Bv.deletes; } }
)";
    return schema::parse_contracts({{vocabulary, texts.value().at(vocabulary)}, {"purse.capnp", text}}).value();
  }

  const schema::aggregate_contract& contract() const override { return parsed.aggregates.at("purse"); }
  bool upcasts() const override { return converts; }
  std::unique_ptr<runtime::entity_state> create() const override { return {}; }
  result<std::vector<runtime::encoded_event>> handle(runtime::entity_state&, bytes_view,
                                                     const runtime::context&) const override {
    return {};
  }
  result<void> replay(runtime::entity_state&, bytes_view) const override { return {}; }
  bytes encode(const runtime::entity_state&) const override { return {}; }
  result<std::unique_ptr<runtime::entity_state>> decode(bytes_view) const override { return create(); }
  timestamp wake_at(const runtime::entity_state&) const override { return {}; }
  bytes wake_command(const runtime::entity_state&) const override { return {}; }

  const schema::contract_set parsed = parse();
  const bool converts;
};

}  // namespace

TEST_CASE("deletion: the entity shows a tombstone, rejects commands, answers retries and has no timer") {
  storage::memory_disk disk(node_world::shard_count);
  for (int start = 0; start < 2; ++start) {
    purse_world world(disk);
    world.start({std::make_shared<balances>()}, {});
    if (start == 0) {
      fill_purse(world, "gone");
      CHECK(world.balance("gone") == "12");
      close_purse(world, "gone");
    }
    check_deleted(world, "gone");
    world.age(15min);
    CHECK(world.node->metrics().wake_ups == 0);
    CHECK(world.balance("gone") == "none");
  }
}

TEST_CASE("deletion: a decision with an event after the deleting one stores nothing") {
  storage::memory_disk disk(node_world::shard_count);
  purse_world world(disk);
  world.start({}, {});
  world.emit("a", {purse::credited{1, "EUR"}});
  CHECK(world.send("a", purse::emit{{purse::closed{}, purse::credited{5, "EUR"}}}).error().message ==
        "closed deletes the entity, so it must be the last event");
  CHECK(world.state("a").cents == 1);
  CHECK_FALSE(world.view("a").value().deleted);
}

TEST_CASE("deletion: it waits until every member of the cluster supports it") {
  storage::memory_disk disk(node_world::shard_count);
  purse_world world(disk);
  world.settings.emplace(runtime::feature_level_row, "5");
  world.start({}, {});
  CHECK(world.send("a", purse::emit{{purse::credited{5, "EUR"}, purse::closed{}}}).error().code == "cluster_upgrading");
  CHECK(world.state("a").cents == 0);
}

TEST_CASE("erasure: read models write their removals before the files are rewritten") {
  storage::memory_disk disk(node_world::shard_count);
  purse_world world(disk);
  world.write_delay = 24h;
  world.start({std::make_shared<balances>()}, {});
  const auto stored = [&] { return world.store.tables->open("balances.0").value()->get("gone").value(); };
  fill_purse(world, "gone");
  world.age(2min);
  CHECK(stored() == "12");
  close_purse(world, "gone");
  world.age(45min);
  REQUIRE(world.noted("have been erased"));
  CHECK_FALSE(stored().has_value());
}

TEST_CASE("erasure: after way_back, only the deleting command and the tombstone remain") {
  storage::memory_disk disk(node_world::shard_count);
  purse_world world(disk);
  world.start({std::make_shared<balances>()}, {});
  for (const auto* id : {"gone", "kept", "later"}) fill_purse(world, id);
  close_purse(world, "gone");
  world.age(5min);
  close_purse(world, "later");
  world.age(24min);
  CHECK(world.log_has("secret of gone"));
  world.age(15min);
  CHECK_FALSE(world.log_has("secret of gone"));
  CHECK(world.noted("have been erased"));
  CHECK(world.log_has("secret of later"));  // one erasure per way_back
  world.age(25min);
  CHECK_FALSE(world.log_has("secret of later"));
  CHECK(world.log_has("secret of kept"));
  check_deleted(world, "gone");

  std::map<std::string, int> events;
  auto cursor = runtime::resume_cursor(world.node->events(), "").value();
  REQUIRE(runtime::read_on(world.node->events(), cursor, 1 << 20, {}, [&](runtime::event_page& page) -> result<void> {
    for (const auto& event : page.events) ++events[std::string(event.entity.id())];
    return {};
  }));
  CHECK(events == std::map<std::string, int>{{"gone", 1}, {"kept", 14}, {"later", 1}});
}

TEST_CASE("erasure: it finds records that lie many search windows before the tombstone") {
  storage::memory_disk disk(node_world::shard_count);
  purse_world world(disk);
  world.start({}, {});
  fill_purse(world, "gone");
  for (int i = 0; i < 2100; ++i) world.emit("gone", {purse::credited{1, "XTS"}});
  close_purse(world, "gone");
  world.age(40min);
  CHECK_FALSE(world.log_has("XTS"));
  CHECK_FALSE(world.log_has("secret of gone"));
}

TEST_CASE("erasure: it waits for subscriptions") {
  storage::memory_disk disk(node_world::shard_count);
  purse_world world(disk);
  const auto follower = std::make_shared<purse_follower>();
  follower->stuck = true;
  world.start({}, {follower});
  fill_purse(world, "gone");
  close_purse(world, "gone");
  world.age(40min);
  CHECK(world.log_has("secret of gone"));
  follower->stuck = false;
  world.age(10min);
  CHECK(follower->seen.size() == 13);
  CHECK_FALSE(world.log_has("secret of gone"));
}

TEST_CASE("erasure: events are kept, with a warning, until every read model handles deletion") {
  storage::memory_disk disk(node_world::shard_count);
  const std::vector<std::pair<std::shared_ptr<balances>, std::string>> versions{
      {std::make_shared<balances>(false), "does not declare handles_deletion"},
      {std::make_shared<balances>(true, std::vector{balances::credited}), "does not handle every deleting event"},
      {std::make_shared<balances>(), ""}};
  for (const auto& [read_model, obstacle] : versions) {
    purse_world world(disk);
    world.start({read_model}, {});
    if (!world.log_has("secret of gone")) {
      fill_purse(world, "gone");
      close_purse(world, "gone");
    }
    world.age(40min);
    CHECK(world.log_has("secret of gone") == !obstacle.empty());
    CHECK(world.noted("the read model 'balances' is rebuilt from them and " + obstacle) == !obstacle.empty());
  }
}

TEST_CASE("erasure: a read model must handle a replaced deleting event that the node cannot convert") {
  const std::vector<std::shared_ptr<const runtime::projection>> read_models{
      std::make_shared<balances>(true, std::vector<std::uint16_t>{1})};
  for (const bool converts : {true, false}) {
    const std::vector<std::shared_ptr<const runtime::aggregate_type>> types{
        std::make_shared<replaced_deletion>(converts)};
    CHECK(runtime::erasable_types(types, read_models, [](const auto&) {}).empty() == !converts);
  }
}

TEST_CASE("erasure: any mix of original and reduced batches gives the same rows, and is erased again") {
  shard_logs original, reduced;
  {
    storage::memory_disk disk(node_world::shard_count);
    purse_world world(disk);
    world.start({}, {});
    for (const auto* id : {"gone", "kept"}) fill_purse(world, id);
    close_purse(world, "gone");
    world.age(15min);
    original = world.logs();
    world.age(25min);
    reduced = world.logs();
  }
  runtime::random_source random(1);
  for (int round = 0; round < 8; ++round) {
    auto mixed = reduced;
    for (std::size_t shard = 0; shard < original.size(); ++shard)
      mixed[shard] = mixed_log(original[shard], reduced[shard], random);
    storage::memory_disk disk(node_world::shard_count);
    write_logs(disk, mixed);
    purse_world world(disk);
    world.start({std::make_shared<balances>()}, {});
    world.age(40min);
    check_deleted(world, "gone");
    CHECK(world.balance("gone") == "none");
    CHECK(world.balance("kept") == "12");
    CHECK_FALSE(world.log_has("secret of gone"));
  }
}

}  // namespace bv::test
