#pragma once

#include "runtime/log/retention.hpp"

namespace bv::runtime {

/// Whether an encoded snapshot or state record holds an idempotency key from before `moment`. False for a tombstone.
result<bool> has_expired_keys(bytes_view snapshot, timestamp moment);

/// Reads the next page of the batches from before `moment`, and removes the expired idempotency keys from the snapshots
/// that were taken with them. Blocks on the disk.
result<retention_step> expire_snapshot_keys(storage::store& store, storage::shard_id shard, timestamp moment,
                                            timestamp now);

}  // namespace bv::runtime
