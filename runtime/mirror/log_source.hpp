#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "runtime/mirror/mirror_cut.hpp"

namespace bv::runtime {

/// What a remote reader needs of any node: alone, in a cluster, passive or a mirror. Use it between the success of
/// node::start() and node::stop(). Nothing here involves the shards' actors, except a cut with cursors. Threads: any.
class log_source {
 public:
  virtual ~log_source() = default;

  [[nodiscard]] virtual std::uint16_t shard_count() const = 0;

  /// The last batch of each shard that this node has committed. It is cheap, and not a causal cut.
  [[nodiscard]] virtual std::vector<storage::log_index> committed() const = 0;

  /// Calls `done`, on any thread, with a causal cut that contains all that this node had committed or responded to at
  /// the call. A mirror gives its applied cut. In a cluster it costs one closing round, and nothing if no batch is new.
  ///
  /// `with_cursors` adds the subscription cursors, and the cut then contains all that was acknowledged anywhere before
  /// the call. That reads the disk and wakes every Raft group, so ask about once a second while the log grows, and for a
  /// final cut. Errors: `no_leader`, `not_level`, `stopping`, `shard_unavailable`,
  /// `cluster_upgrading` (no time can be closed).
  virtual void close_cut(bool with_cursors, std::function<void(result<mirror_cut>)> done) = 0;

  /// Calls `done`, on any thread, with the latest cut that this node knows. Errors: `shard_unavailable`.
  virtual void closed_cut(std::function<void(result<log_cut>)> done) = 0;

  /// Whether this node has the shard's log. If not, read() and position_at() fail with `shard_unavailable`.
  [[nodiscard]] virtual bool holds(storage::shard_id shard) const = 0;
  /// As read(), from a replica of a shard that is not held. Calls `done` on any thread, with at least one batch.
  virtual void fetch(storage::shard_id shard, storage::log_index from, storage::log_index through,
                     std::size_t size_bytes_max, std::function<void(result<std::vector<shared_bytes>>)> done) = 0;

  /// Committed batches from `from` to at most `through`, until `size_bytes_max` is reached; at least one if there is one.
  /// The last one may be a range record that ends after `through`.
  /// Recent ones come from memory, and others block on the disk. Errors: those of the journal.
  virtual result<std::vector<shared_bytes>> read(storage::shard_id shard, storage::log_index from,
                                                 storage::log_index through, std::size_t size_bytes_max) = 0;

  /// The position of a committed batch, or of the end of its range record, to compare with a reader's. Blocks on the disk.
  /// Errors: `not_committed` (unavailable) if this node does not have it yet; those of the journal.
  virtual result<log_position> position_at(storage::shard_id shard, storage::log_index index) = 0;
};

}  // namespace bv::runtime
