#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "runtime/log/event_log.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// A batch that was committed a moment ago.
struct committed_batch {
  storage::log_index index;
  storage::event_offset first_offset;
  storage::event_offset last_offset;  ///< below `first_offset` if it holds no events
  shared_bytes data;
  event_kinds kinds;
  timestamp stamp = {};
  /// All its events, if a reader has parsed them recently. They refer to `data`.
  std::shared_ptr<const std::vector<borrowed_event>> events = {};
};

/// The end of one shard's log in memory, so that the many who follow it (read models, reactions, streams) don't each
/// read it back from the disk. Threads: any.
class recent_batches {
 public:
  explicit recent_batches(std::size_t size_bytes_max, std::size_t parsed_events_max = 0)
      : size_bytes_max_(size_bytes_max), parsed_events_max_(parsed_events_max) {}

  /// Batches come in log order.
  void add(committed_batch batch);

  /// Keeps `parsed.events` for later readers, and drops those that were parsed first beyond `parsed_events_max`.
  void keep_events(const committed_batch& parsed);

  /// What is on the disk up to there is no longer the same.
  void forget(storage::log_index through);

  /// Null if it is not here (any more), or holds no events.
  shared_bytes find(storage::log_index index) const;

  /// What follows `after`: batches until `size_bytes_max` of what `wanted` may be in is reached; nothing if the event
  /// after `after` is no longer here. Of the batches that have nothing of `wanted`, only the last one can be returned.
  std::optional<std::vector<committed_batch>> read(storage::event_offset after, std::size_t size_bytes_max,
                                                   const event_kinds& wanted) const;

 private:
  /// Null if it is not here. Needs the lock.
  committed_batch* batch_at(storage::log_index index);

  const std::size_t size_bytes_max_, parsed_events_max_;
  mutable std::mutex mutex_;
  std::deque<committed_batch> batches_;
  std::size_t size_bytes_ = 0;
  std::deque<std::pair<storage::log_index, std::size_t>> parsed_;  ///< batches with `events`, and how many
  std::size_t parsed_events_ = 0;
};

}  // namespace bv::runtime
