// Waypoints in the histories of entities.
#include <algorithm>
#include <limits>

#include "storage/rocks/bounded_iterator.hpp"
#include "storage/rocks/derived_keys.hpp"
#include "storage/rocks/rocks_derived.hpp"
#include "storage/rocks/status.hpp"

namespace bv::storage {

void put_waypoints(rocksdb::WriteBatch& batch, shard_id shard, const entity_update& update) {
  for (const auto& [version, index] : update.waypoints) {
    bytes place;
    put_varint(place, index.value);
    batch.Put(waypoint_key(shard, update.entity, version), place);
  }
}

/// What is staged is looked at first, for it may be written meanwhile; what is stored is older, and so nearer.
result<log_index> rocks_derived::waypoint_at(shard_id shard, const entity_key& entity, std::uint64_t version) {
  auto& staged = *stages_.at(shard.value);
  log_index nearest;
  {
    const std::lock_guard lock(staged.mutex);
    for (const auto* rows : {&staged.fresh, &staged.draining}) {
      const auto found = rows->find(entity.text());
      if (found == rows->end()) continue;
      const auto& all = found->second.waypoints;
      if (const auto at = std::ranges::lower_bound(all, version, {}, &waypoint::version); at != all.end())
        nearest = at->index;
      if (found->second.is_first) return nearest;
    }
  }
  bounded_iterator at(db_->db(), db_->db().DefaultColumnFamily(), waypoint_key(shard, entity, version),
                      waypoint_key(shard, entity, std::numeric_limits<std::uint64_t>::max()),
                      db_->shard_walk_options());
  at.SeekToFirst();
  BV_TRY(checked(at.status(), "can't read the waypoints of " + entity.text()));
  return at.Valid() ? log_index{decoder(at.value().ToStringView()).varint()} : nearest;
}

}  // namespace bv::storage
