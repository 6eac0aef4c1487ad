#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <vector>

#include "runtime/log/event_log.hpp"

namespace bv::runtime {

/// How far a read model or a subscription has come in each shard.
///
/// A reader whose cursor has passed the last event that it may want is dormant. Its position is then the end of the log,
/// although it has neither read the later events nor stored a cursor for them:
///
///     … last wanted batch │ cursor │ batches of other kinds │ announced │ committed, and not announced yet
///
/// A position is never too great. It can trail a commit for as long as the log takes to announce it. Threads: any.
class reader_progress {
 public:
  explicit reader_progress(std::size_t shard_count) : shards_(shard_count) {}

  /// Call it once all growth reaches add_wanted() or add_unwanted(). The kinds of the earlier events are not known.
  void begin(const event_log& log) {
    const std::lock_guard lock(mutex_);
    for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next()) {
      auto& state = shards_[shard.value];
      state.wanted = std::max(state.wanted, log.end(shard));
    }
    has_begun_ = true;
  }

  void add_wanted(storage::shard_id shard, storage::event_offset end) {
    const std::lock_guard lock(mutex_);
    auto& state = shards_[shard.value];
    state.cursor = position_of(state);
    state.wanted = std::max(state.wanted, end);
  }

  /// Returns the `end` of the previous call. For one shard, from one thread at a time.
  storage::event_offset add_unwanted(storage::shard_id shard, storage::event_offset end) {
    auto& announced = shards_[shard.value].announced;
    const storage::event_offset previous{announced.load(std::memory_order_relaxed)};
    announced.store(end.value, std::memory_order_release);
    return previous;
  }

  /// The reader has dealt with all events up to `cursor`. It may be smaller than before.
  void set_cursor(storage::shard_id shard, storage::event_offset cursor) {
    const std::lock_guard lock(mutex_);
    shards_[shard.value].cursor = cursor;
  }
  void set_cursors(const log_cursor& cursors) {
    const std::lock_guard lock(mutex_);
    for (std::size_t i = 0; i < shards_.size(); ++i) shards_[i].cursor = cursors.offsets[i];
  }

  /// No event up to this offset remains for the reader.
  [[nodiscard]] storage::event_offset position(storage::shard_id shard) const {
    const std::lock_guard lock(mutex_);
    return position_of(shards_[shard.value]);
  }

  /// The events after the positions of all shards, of any kind.
  [[nodiscard]] std::uint64_t events_behind(const event_log& log) const {
    const std::lock_guard lock(mutex_);
    std::uint64_t count = 0;
    for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next()) {
      const auto end = log.end(shard);
      count += end.value - std::min(end, position_of(shards_[shard.value])).value;
    }
    return count;
  }

 private:
  struct shard_state {
    storage::event_offset cursor;
    storage::event_offset wanted;  ///< the end of the last batch that may have a wanted event
    /// The end of the last unwanted batch. Each commit sets it for most readers, so it takes no lock.
    std::atomic<std::uint64_t> announced{0};
  };

  [[nodiscard]] storage::event_offset position_of(const shard_state& state) const {
    if (!has_begun_ || state.cursor < state.wanted) return state.cursor;
    return std::max(state.cursor, storage::event_offset{state.announced.load(std::memory_order_acquire)});
  }

  mutable std::mutex mutex_;
  std::vector<shard_state> shards_;
  bool has_begun_ = false;
};

}  // namespace bv::runtime
