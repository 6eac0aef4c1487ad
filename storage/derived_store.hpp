#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "base/bytes.hpp"
#include "base/entity_key.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "storage/journal.hpp"
#include "storage/types.hpp"

namespace bv::storage {

/// State of an entity at `version`, as its aggregate type encoded it. `index` is the batch that made it so.
struct snapshot {
  std::uint64_t version = 0;
  log_index index;
  bytes data;
};

/// An entity's records are linked backwards only. Each time that its version passes a multiple of `waypoint_events` the
/// batch is noted, so that a page of its history is found without following all that came after it.
struct waypoint {
  std::uint64_t version = 0;
  log_index index;  ///< holds the record that made the version
};
inline constexpr std::uint64_t waypoint_events = 64;

/// What changed for one entity in a committed record; comes from the record itself, so that the store can be
/// rebuilt from the log without knowing any aggregate.
struct entity_update {
  entity_key entity;
  std::uint64_t version = 0;
  log_index index;        ///< batch that holds the entity's newest record
  timestamp wake_before;  ///< as in record_view
  timestamp wake_after;
  std::optional<snapshot> taken;
  log_index state_at = {};  ///< `index`, if the log itself holds the entity's whole state there; else 0
  /// The store is known to have `wake_after` already. Equal times alone don't say so: a wake-up may have been moved
  /// without a record, by another node or before a crash.
  bool same_timer = false;
  std::vector<waypoint> waypoints = {};  ///< ascending
  bool is_first = false;  ///< it has the entity's first record: what is stored under its key is of an expired one
};

/// Adds a waypoint to an update that has brought its entity from `version_before` past one.
inline void mark_way(entity_update& update, std::uint64_t version_before) {
  if (update.version / waypoint_events > version_before / waypoint_events)
    update.waypoints.push_back({update.version, update.index});
}

/// All that is needed to bring an entity back: its newest snapshot, and where its newest record is.
struct entity_row {
  std::uint64_t version = 0;
  log_index last;
  timestamp wake;
  std::optional<snapshot> newest_snapshot;
};

struct due_entity {
  timestamp due;
  entity_key entity;
};

/// Entity index, snapshots and timers: everything that is computed from the logs and kept only to make
/// recovery and wake-ups quick. Writes are memory-fast and not fsynced one by one; after a crash open()
/// replays the logs' tails from the last durable mark. Deleting its folder costs a rebuild, never data
/// (while the logs' prefixes are still there).
///
/// Threads: any. Reads may touch the disk.
class derived_store {
 public:
  virtual ~derived_store() = default;

  /// Takes what the batches up to `through` changed, in log order. Committed batches only. Never blocks on
  /// the disk.
  virtual void apply(shard_id shard, log_index through, std::vector<entity_update> updates) = 0;
  /// True if so much of the shard waits to be written that apply() writes it first. On a thread that may not block,
  /// apply() never does, so the caller must use another thread while this holds.
  [[nodiscard]] virtual bool is_backlogged(shard_id) const { return false; }

  /// Removes what refers to the entities' records up to `through`: their waypoints, and all of an entity that has no
  /// later record. `through` must not exceed durable_through(). Durable when it returns.
  virtual result<void> prune(shard_id shard, std::span<const entity_key> entities, log_index through) = 0;
  /// Replaces the entity's snapshot, unless one of another batch has been taken meanwhile.
  virtual result<void> replace_snapshot(shard_id shard, const entity_key& entity, const snapshot& smaller) = 0;

  /// Removes the shard's entities, snapshots and timers; through() is 0 afterwards. Durable when it returns.
  virtual result<void> drop_shard(shard_id /*shard*/) {
    return failure(error_kind::internal, "not_allowed", "this store cannot drop a shard");
  }

  /// Nothing if the entity never had a record.
  virtual result<std::optional<entity_row>> find(shard_id shard, const entity_key& entity) = 0;

  /// The newest batch in which the log itself holds the entity's whole
  /// state; 0 if there is none. Records before it may be dropped.
  virtual result<log_index> state_at(shard_id shard, const entity_key& entity) = 0;

  /// The batch of the entity's first waypoint with that version or a later one; 0 if there is none. What a release
  /// before 0.2 has derived has no waypoints.
  virtual result<log_index> waypoint_at(shard_id shard, const entity_key& entity, std::uint64_t version) = 0;

  /// True if the entity certainly never had a record; false if that can't be told without touching the disk. Quick.
  virtual bool certainly_absent(shard_id shard, const entity_key& entity) = 0;

  /// Entities with a registered wake-up after `after` (in the order of due, then entity) and due at or before
  /// `until`, at most `count_max`. Start with a default `after`; go on with the last one returned.
  virtual result<std::vector<due_entity>> due(shard_id shard, const due_entity& after, timestamp until,
                                              std::size_t count_max) = 0;

  /// Entities of a type in id order after `after` (exclusive; empty starts), at most `count_max`.
  virtual result<std::vector<entity_key>> list(shard_id shard, std::string_view tenant, std::string_view type,
                                               std::string_view after_id, std::size_t count_max) = 0;

  /// Entities of all tenants and types whose canonical key sorts after `after`, in order, at most `count_max`.
  virtual result<std::vector<entity_key>> scan(shard_id shard, std::string_view after, std::size_t count_max) = 0;

  /// Up to where batches were applied.
  virtual log_index through(shard_id shard) const = 0;

  /// Up to where the store is on disk: what retention may drop.
  virtual log_index durable_through(shard_id shard) const = 0;

  /// Makes everything applied durable. Called at a clean stop, so that the next start replays nothing.
  virtual result<void> flush() = 0;

  /// Rewrites the files, if there are any, so that none has a replaced snapshot, or a removed or replaced row of a table.
  virtual result<void> scrub() { return {}; }
};

/// Committed batches that somebody has in memory. Threads: any.
class batch_memory {
 public:
  virtual ~batch_memory() = default;
  /// Null if it has forgotten the batch.
  virtual shared_bytes find(shard_id shard, log_index index) const = 0;
};

/// An entity's records after `after`, oldest first, found by walking the `previous` links
/// back from `last`: in `memory`, if there is one, as far as that goes, else in the log.
struct entity_history {
  std::vector<log_entry> batches;  ///< distinct batches in log order; each holds at least one of its records
};
result<entity_history> read_history(journal& log, shard_id shard, const entity_key& entity, log_index last,
                                    log_index after, const batch_memory* memory = nullptr);

/// Calls `visit` with the same batches, oldest first, for a history of any size: batches beyond `held_bytes_max` are
/// read twice instead of being held.
result<void> visit_history(journal& log, shard_id shard, const entity_key& entity, log_index last, log_index after,
                           const std::function<result<void>(const log_entry&)>& visit,
                           const batch_memory* memory = nullptr, std::size_t held_bytes_max = std::size_t{64} << 20);

}  // namespace bv::storage
