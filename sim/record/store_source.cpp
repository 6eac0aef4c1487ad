#include "sim/record/store_source.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <limits>
#include <span>
#include <utility>

#include "base/schema/runtime/stored.hpp"
#include "runtime/node/router.hpp"
#include "storage/batch.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/store.hpp"

namespace bv::sim {
namespace {

/// Names to offer for one that is not there, of each shard.
constexpr std::size_t names_each_shard = 20;

/// Of one read from a running node.
constexpr std::size_t live_batches_max = 20'000, live_size_bytes_max = std::size_t{32} << 20;

class store_source final : public journal_source {
 public:
  store_source(storage::store opened, std::uint16_t shards)
      : owned_(std::move(opened)),
        store_(*owned_),
        shards_(shards),
        reader_{std::string(entity_key::default_tenant), {}} {}
  store_source(storage::store& running, std::uint16_t shards, store_reader reader)
      : store_(running), shards_(shards), reader_(std::move(reader)) {}

  result<std::uint64_t> version_of(const entity_key& entity) override {
    BV_ASSIGN(const auto key, stored_key(entity));
    BV_ASSIGN(const auto row, store_.derived->find(runtime::shard_of(key, shards_), key));
    return row ? row->version : 0;
  }

  result<std::vector<recorded_event>> history(const entity_key& of, std::uint64_t after_version) override {
    return between(of, after_version, std::numeric_limits<std::uint64_t>::max());
  }

  result<std::vector<recorded_event>> between(const entity_key& entity, std::uint64_t after_version,
                                              std::uint64_t through_version) override {
    BV_ASSIGN(const auto key, stored_key(entity));
    const auto shard = runtime::shard_of(key, shards_);
    BV_ASSIGN(const auto row, store_.derived->find(shard, key));
    std::vector<recorded_event> newest_first;
    if (!row) return newest_first;
    BV_ASSIGN(const auto waypoint, store_.derived->waypoint_at(shard, key, std::min(through_version, row->version)));
    std::size_t batches = 0, size_bytes = 0;
    for (auto at = waypoint.value > 0 ? waypoint : row->last; at.value != 0; ++batches) {
      if (!owned_ && (batches == live_batches_max || size_bytes > live_size_bytes_max))
        return failure(error_kind::too_large, "history_too_long",
                       "a running node does not read such a long history; stop it and record with --data-dir",
                       std::string(key.type_and_id()));
      const auto known = newest_first.size();
      BV_ASSIGN(at, take_batch(shard, at, key, newest_first));
      for (const auto& event : std::span(newest_first).subspan(known)) size_bytes += event.payload.size();
      if (!newest_first.empty() && newest_first.back().version <= after_version + 1) break;
    }
    std::erase_if(newest_first, [&](const recorded_event& one) {
      return one.version <= after_version || one.version > through_version;
    });
    std::ranges::reverse(newest_first);
    return newest_first;
  }

  result<std::optional<recorded_state>> known_state(const entity_key& of) override {
    BV_ASSIGN(const auto key, stored_key(of));
    BV_ASSIGN(auto row, store_.derived->find(runtime::shard_of(key, shards_), key));
    if (!row || !row->newest_snapshot) return std::optional<recorded_state>();
    runtime::stored::entity_snapshot kept;
    BV_TRY(decode(row->newest_snapshot->data, kept));
    return recorded_state{row->newest_snapshot->version, std::move(kept.state)};
  }

  result<std::vector<std::string>> sagas_like(const std::string& id) override {
    // In the order of their ids: those that go on where the beginning of this one leaves off.
    const auto beginning = id.substr(0, id.size() * 2 / 3);
    std::vector<std::string> found;
    for (std::uint16_t number = 0; number < shards_; ++number) {
      BV_ASSIGN(const auto sagas,
                store_.derived->list(storage::shard_id{number}, reader_.tenant, "saga", beginning, names_each_shard));
      for (const auto& one : sagas) found.emplace_back(one.id());
    }
    return found;
  }

 private:
  result<entity_key> stored_key(const entity_key& entity) const {
    auto key = entity_key::trusted(owned_ ? entity.tenant() : reader_.tenant, entity.type(), entity.id());
    if (reader_.may_read) BV_TRY(reader_.may_read(key));
    return key;
  }

  /// Adds the entity's events of a batch, newest first, and says in which batch those before them are; 0: in none.
  result<storage::log_index> take_batch(storage::shard_id shard, storage::log_index at, const entity_key& of,
                                        std::vector<recorded_event>& newest_first) {
    BV_ASSIGN(const auto entries, store_.log->read(shard, at, 1));
    if (entries.empty()) return storage::log_index{};
    BV_ASSIGN(auto batch, storage::batch_reader::open(entries.front().data));
    std::vector<recorded_event> here;
    std::optional<storage::log_index> before;
    storage::record_view record;
    std::vector<storage::event_view> events;
    while (true) {
      BV_ASSIGN(const bool more, batch.next(record, events));
      if (!more) break;
      if (record.entity != of.text()) continue;
      if (!before) before = record.previous;
      auto version = record.version - events.size();
      for (const auto& one : events) here.push_back({++version, record.at, bytes(one.payload), record.command_id});
    }
    newest_first.insert(newest_first.end(), std::make_move_iterator(here.rbegin()),
                        std::make_move_iterator(here.rend()));
    if (!before && batch.knows_retention())
      return failure(error_kind::not_found, "offset_dropped", "retention has dropped the beginning of this history",
                     of.text());
    if (!before || *before >= at)
      return failure(error_kind::internal, "journal_corrupt",
                     "batch " + std::to_string(at.value) + " should hold a record of " + of.text(), of.text());
    return *before;
  }

  std::optional<storage::store> owned_;  ///< nothing if the node is running
  storage::store& store_;
  const std::uint16_t shards_;
  const store_reader reader_;
};

}  // namespace

std::unique_ptr<journal_source> make_store_source(storage::store& store, std::uint16_t shards, store_reader reader) {
  return std::make_unique<store_source>(store, shards, std::move(reader));
}

result<std::unique_ptr<journal_source>> open_store_source(const std::string& folder, std::uint16_t shards,
                                                          std::shared_ptr<const storage::file_cipher> cipher) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (!fs::is_directory(folder, ignored))
    return failure(error_kind::not_found, "data_dir_missing",
                   "there is no directory \"" + folder + "\"; specify the node's [node] data_dir", folder);
  // Opening a store makes one where there is none: that must not happen to a folder that was named by mistake.
  if (!fs::exists(fs::path(folder) / "log" / "CURRENT", ignored))
    return failure(error_kind::invalid, "data_dir_unknown",
                   "\"" + folder + "\" contains no node data (no log/CURRENT); specify the node's [node] data_dir",
                   folder);
  auto opened = storage::open_rocks_store({.folder = folder,
                                           .shards = shards,
                                           .on_commit = {},
                                           .on_note = {},
                                           .cipher = std::move(cipher),
                                           .only_reads = true});
  if (!opened) {
    auto why = std::move(opened).error();
    if (why.code == "data_dir_locked") why.message += ", or record from the running node with --connect";
    if (why.code == "shards_changed") why.message += "; specify the number with --shards";
    return failure(std::move(why));
  }
  BV_TRY(storage::check_holds_all_shards(*opened->log, shards));
  return std::make_unique<store_source>(*std::move(opened), shards);
}

}  // namespace bv::sim
