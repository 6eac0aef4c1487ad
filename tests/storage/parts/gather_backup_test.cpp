// covers: storage/parts/log_builder.cpp storage/parts/shard_reader.cpp
#include "storage/parts/gather_backup.hpp"

#include <random>

#include "storage/holdings/held_shards.hpp"
#include "tests/storage/backup/backups.hpp"

namespace bv::storage {
namespace {

/// Reads a journal as if it were on other nodes.
struct replica_reader final : shard_reader {
  explicit replica_reader(journal& log) : local(log) {}
  result<log_bounds> bounds(shard_id shard) override { return local.bounds(shard); }
  result<std::vector<log_entry>> read(shard_id shard, log_index from, std::size_t size_bytes_max) override {
    if (shard == unreachable) return failure(error_kind::unavailable, "shard_unavailable", "no replica responds");
    return local.read(shard, from, size_bytes_max);
  }
  result<cursor_page> cursors(shard_id shard, const std::string& after, std::size_t count_max) override {
    BV_ASSIGN(auto page, local.cursors(shard, after, count_max));
    if (replica_changes > 0) page.node = replica_changes--;
    return page;
  }

  journal_reader local;
  std::optional<shard_id> unreachable;
  std::uint64_t replica_changes = 0;
};

struct gathered_node : backed_up {
  replica_reader source{*now.log};

  [[nodiscard]] backup_options whole_log() const {
    auto wanted = options();
    for (shard_id each; each.value < 4; each = each.next()) wanted.through.push_back(now.log->bounds(each).last);
    wanted.cut = {timestamp{now_ns}, wanted.through};
    return wanted;
  }
};

}  // namespace

TEST_CASE("gathered backup: it has the same shards as a backup of the files, up to its cut") {
  gathered_node cluster;
  cluster.write_some(300, 500);
  const auto wanted = cluster.whole_log();
  cluster.write_some(4);
  const auto gathered = gather_backup(cluster.source, cluster.place.path + "/gathered", wanted, {}).value();
  const auto copied = cluster.must_back_up(wanted);
  CHECK(gathered.shards == copied.shards);
  CHECK(gathered.chain == copied.chain);
  CHECK(gathered.is_consistent_cut());
  restored copy;
  REQUIRE(restore(cluster.place.path + "/gathered", copy.folder, {}));
  copy.open();
  check_same(cluster.whole(node::shard), copy.whole(node::shard), 150);
}

TEST_CASE("gathered backup: it has the cursors and their history from one replica, and none of its files' cursors") {
  gathered_node cluster;
  cluster.write_some(4);
  for (const auto* name : {"deployed/at/money", "history/1/money", "money", "replication/committed", "retention/keys"})
    cluster.now.log->write_cursor(name, node::shard, event_offset{1});
  cluster.source.replica_changes = 2;
  std::string names;
  for (const auto found = read_portable_cursors(cluster.source, node::shard, true).value(); const auto& cursor : found)
    names += cursor.subscription + " ";
  CHECK(names == "deployed/at/money money history/1/money ");
  cluster.source.replica_changes = 100;
  CHECK(read_portable_cursors(cluster.source, node::shard, true).error().code == "shard_unavailable");
}

TEST_CASE("gathered backup: a missing shard fails it, and nothing remains") {
  gathered_node cluster;
  cluster.write_some(4);
  cluster.source.unreachable = node::other;
  CHECK(gather_backup(cluster.source, cluster.target, cluster.whole_log(), {}).error().code == "shard_unavailable");
  CHECK_FALSE(std::filesystem::exists(cluster.target));
}

TEST_CASE("gathered backup: the files of a node that lacks a shard are no backup") {
  gathered_node cluster;
  cluster.now.log->write_cursor(feed_cursor, shard_id{0}, event_offset{1});
  cluster.write_some(4);
  CHECK(back_up(cluster.now, cluster.target, backed_up::options()).error().code == "shard_not_held");
}

TEST_CASE("gathered backup: it continues to a later cut if retention has overtaken it") {
  gathered_node cluster;
  for (int i = 0; i < 5; ++i) cluster.write(node::shard, 1);
  const auto early = cluster.whole_log();
  for (int i = 0; i < 5; ++i) cluster.write(node::shard, 1);
  const auto less = drop_records(cluster.whole(node::shard)[2].data, [](const record_view&) { return log_index{7}; });
  REQUIRE(cluster.now.log->replace(node::shard, {{log_index{3}, less.value()}}));
  CHECK(gather_backup(cluster.source, cluster.target, early, {}).error().code == "events_dropped");

  const auto advance = [&](backup_options& options) {
    options = cluster.whole_log();
    return result<void>{};
  };
  const auto made = gather_backup(cluster.source, cluster.target, early, {.cipher = {}, .advance = advance}).value();
  CHECK(made.shards[node::shard.value].last.value == 10);
  CHECK(plan_restore(cluster.target, {}));
}

TEST_CASE("gathered backup: exported files leave the folder at once, and complete the backup") {
  gathered_node cluster;
  std::mt19937 random(1);
  for (std::uint64_t index = 1; index <= 20; ++index) {
    std::string payload(400'000, '\0');
    for (auto& byte : payload) byte = static_cast<char>(random());
    batch_builder builder(log_index{index}, event_offset{index});
    record_view record;
    record.entity = "default/cart/large";
    builder.add(record, std::vector{event_view{7, payload}});
    cluster.now.log->append(node::shard, log_index{index}, std::move(builder).finish(term_number{1}, timestamp{1}));
  }
  REQUIRE(cluster.heard.wait_for(node::shard, log_index{20}));
  const std::filesystem::path target = cluster.target, exported = cluster.place.path + "/exported";
  std::filesystem::create_directories(exported / "log");
  const auto export_file = [&](const backup_file& file) {
    const auto has_batches = [](const auto& entry) { return entry.first.ends_with(".blob"); };
    CHECK(std::ranges::count_if(listing(target / "log"), has_batches) == 1);
    std::filesystem::copy(target / file.name, exported / file.name);
    return result<void>{};
  };
  REQUIRE(gather_backup(cluster.source, target, cluster.whole_log(), {.cipher = {}, .export_file = export_file}));
  CHECK(listing(exported / "log").size() >= 3);
  CHECK(verify_backup(target, {}).error().code == "backup_damaged");
  std::filesystem::copy(exported / "log", target / "log");
  CHECK(verify_backup(target, {}));
}

}  // namespace bv::storage
