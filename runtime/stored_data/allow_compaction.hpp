#pragma once

#include <algorithm>

#include "runtime/replication/log_start.hpp"
#include "storage/store.hpp"

namespace bv::runtime {

/// Switches a node's log to data format 2. Every member of its cluster must understand feature::log_ranges.
inline void allow_compaction(storage::store& store, std::uint16_t shard_count) {
  for (storage::shard_id shard{0}; shard.value < shard_count; shard = shard.next()) {
    // A member may still be rebuilding its derived store.
    const auto noted = store.log->read_cursor(replication::committed_cursor, shard).value_or(storage::event_offset{});
    store.log->allow_compaction(shard, std::max(store.derived->through(shard), storage::log_index{noted.value}));
  }
}

}  // namespace bv::runtime
