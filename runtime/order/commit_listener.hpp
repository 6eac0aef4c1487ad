#pragma once

#include <cstddef>
#include <functional>
#include <map>

#include "runtime/log/recent_batches.hpp"
#include "storage/derived_store.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {

/// Learns what a shard has committed; called on the shard's actor.
class commit_listener {
 public:
  virtual ~commit_listener() = default;
  /// Returns the stamp of a new batch. on_committed() or on_write_failed() follows, unless the shard steps down.
  virtual timestamp on_sealed(storage::shard_id, timestamp now) { return now; }
  virtual void on_write_failed(storage::shard_id) {}
  virtual void on_committed(storage::shard_id shard, committed_batch batch) = 0;
  /// `end` is the offset of the last event that is known to be committed at the start, in a cluster.
  virtual void on_begun(storage::shard_id shard, storage::event_offset end) = 0;
  /// The shard serves here from now on, or no longer.
  virtual void on_led(storage::shard_id shard, bool here) = 0;
};

// How batches that another node has written take effect here: on a Raft follower and on a mirror.

/// Tells `listener` that the batches up to `through` took effect before this start.
result<void> report_begin(storage::journal& journal, commit_listener& listener, storage::shard_id shard,
                          storage::log_index through);

/// Snapshots that another node took of entities in a batch.
using taken_snapshots = std::map<entity_key, storage::snapshot>;

struct foreign_batch {
  storage::shard_id shard;
  storage::log_index index;
  shared_bytes data;
  taken_snapshots snapshots = {};
};

/// Sees what a record did to its entity, and how many events it has.
using update_observer = std::function<void(const storage::entity_update&, std::size_t event_count)>;

/// Applies a committed batch to the derived store, then tells `listener`. Error: `journal_corrupt`.
result<void> take_in_batch(storage::derived_store& derived, commit_listener& listener, foreign_batch batch,
                           const update_observer& observe = {});

}  // namespace bv::runtime
