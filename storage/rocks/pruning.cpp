// The part of the derived store that removes keys which no record of the log leads to any more.
#include <limits>

#include "storage/expiry.hpp"
#include "storage/rocks/bounded_iterator.hpp"
#include "storage/rocks/derived_keys.hpp"
#include "storage/rocks/rocks_derived.hpp"
#include "storage/rocks/status.hpp"

namespace bv::storage {
namespace {

/// Without its snapshot. A malformed row counts as absent; find() reports it.
result<std::optional<entity_row>> stored_row(rocksdb::DB& db, shard_id shard, const entity_key& entity) {
  std::string value;
  const auto status = db.Get({}, row_key('e', shard, entity.text()), &value);
  if (!status.IsNotFound()) BV_TRY(checked(status, "can't read the row of " + entity.text()));
  entity_row row;
  return status.ok() && decode_row(value, row) ? std::optional(std::move(row)) : std::nullopt;
}

result<void> remove_through(derived_db& db, rocksdb::WriteBatch& batch, shard_id shard, const entity_key& entity,
                            const entity_row& row, log_index through) {
  if (row.last <= through) {
    for (const char kind : {'e', 's', 'l'}) batch.Delete(row_key(kind, shard, entity.text()));
    if (row.wake.ns != 0) batch.Delete(timer_key(shard, row.wake, entity.text()));
  }
  if (row.version < waypoint_events) return {};
  bounded_iterator at(db.db(), db.db().DefaultColumnFamily(), waypoint_key(shard, entity, 0),
                      waypoint_key(shard, entity, std::numeric_limits<std::uint64_t>::max()), db.shard_walk_options());
  for (at.SeekToFirst(); at.Valid() && decoder(at.value().ToStringView()).varint() <= through.value; at.Next())
    batch.Delete(at.key());
  return checked(at.status(), "can't read the waypoints of " + entity.text());
}

}  // namespace

/// Runs before the rows are written. Most updates need no look at the stored row.
result<void> rocks_derived::remove_outdated(shard_id shard, const std::vector<const entity_update*>& rows,
                                            rocksdb::WriteBatch& timers) {
  rocksdb::WriteBatch expired;
  for (const auto* update : rows) {
    if (update->is_first ? update->entity.type() != expiring_type : !may_leave_timer(*update)) continue;
    BV_ASSIGN(const auto row, stored_row(db_->db(), shard, update->entity));
    if (row && update->is_first)
      BV_TRY(remove_through(*db_, expired, shard, update->entity, *row, row->last));
    else if (row && row->wake.ns != 0 && row->wake != update->wake_after)
      timers.Delete(timer_key(shard, row->wake, update->entity.text()));
  }
  // As the snapshots are, so that none of an expired run outlives a crash beside the row of its successor.
  return expired.Count() == 0 ? result<void>() : db_->write_ahead(expired);
}

result<void> rocks_derived::prune(shard_id shard, std::span<const entity_key> entities, log_index through) {
  if (entities.empty()) return {};
  BV_TRY(drain(shard));
  {
    const std::lock_guard only(drain_mutex_);
    rocksdb::WriteBatch batch;
    for (const auto& entity : entities) {
      BV_ASSIGN(const auto row, stored_row(db_->db(), shard, entity));
      if (row) BV_TRY(remove_through(*db_, batch, shard, entity, *row, through));
    }
    if (batch.Count() == 0) return {};
    BV_TRY(db_->write_ahead(batch));
  }
  return checked(db_->db().SyncWAL(), "can't write the derived store");
}

result<void> rocks_derived::drop_shard(shard_id shard) {
  const std::lock_guard only(drain_mutex_);
  BV_TRY(db_->drop_shard(shard));
  auto& staged = *stages_.at(shard.value);
  const std::lock_guard lock(staged.mutex);
  staged.fresh = {};
  staged.draining = {};
  staged.through = staged.written = {};
  staged.size_bytes = 0;
  staged.is_full = false;
  return {};
}

result<void> rocks_derived::replace_snapshot(shard_id shard, const entity_key& entity, const snapshot& smaller) {
  BV_TRY(drain(shard));
  const std::lock_guard only(drain_mutex_);
  entity_row row;
  BV_TRY(find_stored(shard, entity, true, row));
  if (!row.newest_snapshot || row.newest_snapshot->index != smaller.index ||
      row.newest_snapshot->version != smaller.version)
    return {};
  rocksdb::WriteBatch batch;
  put_snapshot(batch, shard, entity, smaller);
  return db_->write_ahead(batch);
}

}  // namespace bv::storage
