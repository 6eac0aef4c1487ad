// The keys of the derived store. Each begins with its kind and its shard, as BE16:
//
//   e  entity                  → version, batch of the newest record, wake-up
//   s  entity                  → version, batch, snapshot
//   l  entity                  → batch of the newest state in the log
//   h  entity, 0, version BE64 → batch of a waypoint
//   t  time BE64, entity       → nothing; a timer
#pragma once

#include <rocksdb/write_batch.h>

#include "storage/coding.hpp"
#include "storage/derived_store.hpp"

namespace bv::storage {

/// Valid until the thread's next call.
inline const bytes& row_key(char kind, shard_id shard, std::string_view entity) {
  thread_local bytes key;
  put_key16(key.assign(1, kind), shard.value);
  return key.append(entity);
}

inline bytes timer_key(shard_id shard, timestamp due, std::string_view entity) {
  bytes key(1, 't');
  put_key16(key, shard.value);
  // The sign bit is turned, so that moments before 1970 sort first.
  put_key64(key, static_cast<std::uint64_t>(due.ns) ^ (std::uint64_t{1} << 63));
  key.append(entity);
  return key;
}

inline bytes waypoint_key(shard_id shard, const entity_key& entity, std::uint64_t version) {
  auto key = row_key('h', shard, entity.text()) + '\0';
  put_key64(key, version);
  return key;
}

/// False if the value is malformed.
inline bool decode_row(bytes_view value, entity_row& row) {
  decoder in(value);
  row.version = in.varint();
  row.last = log_index{in.varint()};
  row.wake.ns = in.fixed<std::int64_t>();
  return in.ok;
}

inline void put_snapshot(rocksdb::WriteBatch& batch, shard_id shard, const entity_key& entity, const snapshot& taken) {
  bytes value;
  put_varint(value, taken.version);
  put_varint(value, taken.index.value);
  value.append(taken.data);
  batch.Put(row_key('s', shard, entity.text()), value);
}

/// Notes where the log holds an entity's whole state, if that is what changed.
void put_state_place(rocksdb::WriteBatch& batch, shard_id shard, const entity_update& update);
void put_waypoints(rocksdb::WriteBatch& batch, shard_id shard, const entity_update& update);

}  // namespace bv::storage
