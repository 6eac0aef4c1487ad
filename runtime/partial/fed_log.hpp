#pragma once

#include <memory>

#include "base/schema/cluster/frames.hpp"
#include "runtime/partial/event_coding.hpp"
#include "runtime/partial/shard_holdings.hpp"

namespace bv::runtime {

/// What a shard's actor does with the node's event log when the shard is not held.
class fed_log {
 public:
  virtual ~fed_log() = default;
  virtual shard_holdings& holdings() = 0;
  [[nodiscard]] virtual storage::event_offset end(storage::shard_id shard) const = 0;
  /// Of the event at the end of the shard's feed; 0 if it is unknown.
  [[nodiscard]] virtual timestamp end_stamp(storage::shard_id shard) const = 0;

  /// Readers get the feed from now on. Batches that are committed here are no longer shown to them.
  virtual void release(storage::shard_id shard) = 0;
  /// The opposite, if the local copy, which ends at `applied`, has all that readers have seen. Returns whether it has.
  virtual bool try_hold(storage::shard_id shard, storage::log_index applied) = 0;

  virtual void add_part(std::uint64_t epoch, frames::feed_part part) = 0;
  [[nodiscard]] virtual std::shared_ptr<const feed_filter> filter_of(storage::shard_id shard) const = 0;
  /// Forgets old parts and responses, has failed reads repeated, and stores the feed's position. At least once a second.
  virtual void maintain(storage::shard_id shard, std::uint64_t now_ms) = 0;
  /// Whether the shard's end is known, from the feed or from an earlier process.
  [[nodiscard]] virtual bool has_position(storage::shard_id shard) const = 0;
};

}  // namespace bv::runtime
