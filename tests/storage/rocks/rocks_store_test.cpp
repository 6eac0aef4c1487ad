// Opening: locks, settings, and what is derived from the log.
// covers: storage/rocks/derived_db.cpp storage/rocks/rocks_derived.cpp storage/rocks/rocks_tables.cpp
#include <unistd.h>

#include <chrono>
#include <thread>

#include "storage/rocks/files/folder_lock.hpp"
#include "tests/storage/rocks/damage.hpp"

namespace bv::storage {

TEST_CASE("rocks store: a second start on the same folder fails and names the process that has it") {
  node n;
  n.must_open();
  store_options options;
  options.folder = n.folder.path;
  const auto second = open_rocks_store(options);
  REQUIRE_FALSE(second);
  CHECK(second.error().code == "data_dir_locked");
  CHECK(second.error().message.find("process " + std::to_string(::getpid())) != std::string::npos);
  CHECK(second.error().context == n.folder.path);
  n.now = {};
  CHECK(folder_lock::take(n.folder.path));
}

TEST_CASE("rocks store: a folder that can't be made is named") {
  store_options options;
  options.folder = "/proc/bv-data";
  const auto opened = open_rocks_store(options);
  REQUIRE_FALSE(opened);
  CHECK(opened.error().code == "data_dir_unusable");
  CHECK(opened.error().context == "/proc/bv-data");
}

TEST_CASE("rocks store: another number of shards is refused") {
  node n;
  n.must_open();
  n.now = {};
  store_options options;
  options.folder = n.folder.path;
  options.shards = 5;
  const auto opened = open_rocks_store(options);
  REQUIRE_FALSE(opened);
  CHECK(opened.error().code == "shards_changed");
  CHECK(opened.error().message.find("4 shards") != std::string::npos);
}

TEST_CASE("rocks store: what was derived is rebuilt from the log if its folder is gone") {
  node n;
  n.must_open();
  n.fill(1, 30);
  REQUIRE(n.now.close());
  std::filesystem::remove_all(n.folder.path + "/derived");
  n.must_open();
  for (std::uint64_t i = 1; i <= 30; ++i) {
    const auto row = n.now.derived->find(node::shard, entity_key::trusted("default", "cart", "c" + std::to_string(i)));
    REQUIRE(row->has_value());
    CHECK((*row)->last == log_index{i});
  }
}

TEST_CASE("rocks store: what a start had to replay, the next start need not") {
  node n;
  n.must_open();
  n.fill(1, 1'000);
  n.now = {};  // not closed: as if it had been killed
  n.must_open();
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{60};
  while (n.now.derived->durable_through(node::shard) < log_index{1'000} && std::chrono::steady_clock::now() < deadline)
    // tidy-allow: sleep: the writer tells nobody; asked until the deadline
    std::this_thread::sleep_for(std::chrono::milliseconds{5});
  CHECK(n.now.derived->durable_through(node::shard) == log_index{1'000});
}

TEST_CASE("rocks store: what was derived from another log is not used") {
  node a, b;
  a.must_open();
  a.fill(1, 3);
  REQUIRE(a.now.close());
  b.must_open();
  b.fill(1, 2);
  REQUIRE(b.now.close());
  std::filesystem::remove_all(b.folder.path + "/derived");
  std::filesystem::copy(a.folder.path + "/derived", b.folder.path + "/derived");
  b.must_open();
  CHECK(b.noted("belongs to another log"));
  CHECK_FALSE(b.now.derived->find(node::shard, entity_key::trusted("default", "cart", "c3"))->has_value());
  CHECK(b.now.derived->find(node::shard, entity_key::trusted("default", "cart", "c2"))->has_value());
}

TEST_CASE("rocks store: damage in what was derived names the folder that may be removed") {
  node n;
  n.must_open();
  n.fill(1, 30);
  REQUIRE(n.now.close());
  spill(n.folder.path + "/derived/CURRENT", "nonsense");
  const auto opened = n.open();
  REQUIRE_FALSE(opened);
  CHECK(opened.error().code == "derived_corrupt");
  CHECK(opened.error().context == n.folder.path + "/derived");
  n.check_log_after_rebuild();
}

TEST_CASE("rocks store: after a clean stop nothing is replayed, and the mark is at the log's end") {
  node n;
  n.must_open();
  n.fill(1, 10);
  std::vector<entity_update> updates;
  for (std::uint64_t i = 1; i <= 10; ++i)
    updates.push_back({entity_key::trusted("default", "cart", "c" + std::to_string(i)), 1, log_index{i}, {}, {}, {}});
  n.now.derived->apply(node::shard, log_index{10}, std::move(updates));
  REQUIRE(n.now.close());
  n.must_open();
  CHECK(n.now.derived->durable_through(node::shard) == log_index{10});
}

/// Takes a snapshot of "c3" as of batch 3 and has it written; nothing is flushed.
static void take_snapshot(node& n, std::uint64_t version = 1) {
  const auto entity = entity_key::trusted("default", "cart", "c3");
  n.now.derived->apply(node::shard, log_index{3},
                       {{entity, version, log_index{3}, {}, {}, snapshot{version, log_index{3}, "state"}}});
  REQUIRE(n.now.derived->list(node::shard, "default", "cart", {}, 10));
  REQUIRE(n.now.derived->durable_through(node::shard) == log_index{});
}

TEST_CASE("rocks store: a snapshot outlives the process, though nothing was flushed") {
  node n;
  n.must_open();
  n.fill(1, 5);
  take_snapshot(n);
  n.now = {};  // not closed: as if it had been killed
  n.must_open();
  const auto row = n.now.derived->find(node::shard, entity_key::trusted("default", "cart", "c3"));
  REQUIRE((row && *row && (*row)->newest_snapshot));
  CHECK((*row)->newest_snapshot->data == "state");
}

TEST_CASE("rocks store: a snapshot is left out as long as the log is not applied that far") {
  node n;
  n.opens_corrupt = true;  // as in a cluster: it applies the log by and by
  const auto entity = entity_key::trusted("default", "cart", "c3");
  n.must_open();
  n.fill(1, 5);
  take_snapshot(n, 2);
  n.now = {};
  n.must_open();
  CHECK_FALSE(n.now.derived->find(node::shard, entity)->has_value());
  n.now.derived->apply(node::shard, log_index{2}, {{entity, 1, log_index{2}, {}, {}, {}}});
  const auto early = n.now.derived->find(node::shard, entity);
  REQUIRE((early && *early));
  CHECK_FALSE((*early)->newest_snapshot);
  n.now.derived->apply(node::shard, log_index{3}, {{entity, 2, log_index{3}, {}, {}, {}}});
  CHECK((*n.now.derived->find(node::shard, entity))->newest_snapshot);
}

TEST_CASE("rocks store: a snapshot that belongs to no row of its entity is an error") {
  node n;
  n.must_open();
  n.fill(1, 5);
  take_snapshot(n, 2);
  n.now = {};
  n.must_open();  // the log says that it has version 1
  const auto row = n.now.derived->find(node::shard, entity_key::trusted("default", "cart", "c3"));
  REQUIRE_FALSE(row);
  CHECK(row.error().code == "derived_corrupt");
}

TEST_CASE("rocks store: a snapshot of what the log has lost is not used") {
  node n;
  n.must_open();
  n.fill(1, 2);
  REQUIRE(n.now.close());
  std::filesystem::copy(n.folder.path + "/log", n.folder.path + "/earlier");
  n.must_open();
  n.fill(3, 3);
  take_snapshot(n);
  n.now = {};
  std::filesystem::remove_all(n.folder.path + "/log");
  std::filesystem::rename(n.folder.path + "/earlier", n.folder.path + "/log");
  n.forget_inventory();
  const auto opened = n.open();
  REQUIRE_FALSE(opened);
  CHECK(opened.error().code == "journal_corrupt");
  n.durable = durability::os;
  n.must_open();
  CHECK(n.noted("ahead of the log"));
  CHECK_FALSE(n.now.derived->find(node::shard, entity_key::trusted("default", "cart", "c3"))->has_value());
}

TEST_CASE("rocks store: a table handle may outlive the store") {
  node n;
  n.must_open();
  auto orders = *n.now.tables->open("orders");
  REQUIRE(orders->write({{"a", "1"}}));
  REQUIRE(n.now.close());
  CHECK(**orders->get("a") == "1");
}

TEST_CASE("rocks store: rows that are staged, being written or stored are one") {
  node n;
  n.must_open();
  const auto cart = entity_key::trusted("default", "cart", "hot");
  // Many small changes while the writer drains: a find in between must never go backwards.
  std::uint64_t seen = 0;
  for (std::uint64_t i = 1; i <= 20'000; ++i) {
    entity_update update{
        cart, i, log_index{i}, timestamp{static_cast<std::int64_t>(i - 1)}, timestamp{static_cast<std::int64_t>(i)},
        {}};
    if (i % 3 == 0) update.taken = snapshot{i, log_index{i}, "state " + std::to_string(i)};
    n.now.derived->apply(node::shard, log_index{i}, {update});
    if (i % 10 != 0) continue;
    const auto row = n.now.derived->find(node::shard, cart);
    REQUIRE(row->has_value());
    REQUIRE((*row)->version == i);
    REQUIRE((*row)->newest_snapshot->version == i - i % 3);
    seen = (*row)->version;
    if (i % 1000 == 0) {
      const auto due = n.now.derived->due(node::shard, {}, timestamp{1 << 30}, 10);
      REQUIRE(due->size() == 1);
      REQUIRE((*due)[0].due.ns == static_cast<std::int64_t>(i));
    }
  }
  CHECK(seen == 20'000);
}

}  // namespace bv::storage
