#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "base/schema/cluster/frames.hpp"
#include "runtime/log/log_cut.hpp"
#include "runtime/order/hybrid_clock.hpp"

namespace bv::runtime {

/// Stamps the batches of a node and knows its closed time.
///
/// A time is closed when this node has committed every batch of every shard that will ever be committed with a stamp up
/// to that time. A single node derives it from its batches in flight; in a cluster, time_closer asks the other nodes.
///
/// Threads: any. A callback runs once, without the lock, on the thread that fulfilled its condition; it must not block.
class stamp_tracker {
 public:
  /// Destroying it cancels the wait. A callback that is already running is not waited for.
  using wait_handle = std::shared_ptr<void>;
  using callback = std::function<void()>;

  stamp_tracker(std::uint16_t shard_count, bool clustered) : clustered_(clustered), shards_(shard_count) {}

  hybrid_clock& clock() { return clock_; }
  [[nodiscard]] bool clustered() const { return clustered_; }

  /// The stamp of a new batch, which is in flight until commit() or step_down().
  timestamp seal(storage::shard_id shard, timestamp wall);
  /// The batch can be read from the event log. A control batch has the stamp 0.
  void commit(storage::shard_id shard, storage::log_index index, timestamp stamp);
  /// This node leads the shard and has committed all earlier batches.
  void lead(storage::shard_id shard, storage::term_number term);
  void step_down(storage::shard_id shard);
  void set_voters(storage::shard_id shard, std::vector<std::uint64_t> voters);
  /// Must precede every message that the replica sends in this term.
  void set_term(storage::shard_id shard, storage::term_number term) { shards_[shard.value].term = term.value; }
  /// Must precede every message that tells a follower of this commit, because commit() may come later.
  void set_commit_index(storage::shard_id shard, storage::log_index index) {
    auto& known = shards_[shard.value].commit_index;
    if (known < index.value) known = index.value;  // only the shard's actor writes it
  }

  /// Promises to stamp nothing up to `time` from now on. Omits led shards that have such a batch in flight.
  frames::closed promise(timestamp time);
  void close(timestamp time);
  /// False while a connected node does not stamp its batches. Every time then counts as closed.
  void set_causal(bool causal);

  [[nodiscard]] bool causal() const;
  [[nodiscard]] timestamp closed() const;
  /// Of the shard with the fewest. 0 if this node does not know the voters of some shard.
  [[nodiscard]] std::size_t voter_count_min() const;
  /// What this node has committed, with the greatest stamp in it.
  [[nodiscard]] log_cut committed() const;

  [[nodiscard]] wait_handle when_closed(timestamp time, callback done);
  /// When no batch stamped up to `time` is in flight on this node.
  [[nodiscard]] wait_handle when_settled(timestamp time, callback done);
  [[nodiscard]] wait_handle when_committed(std::vector<storage::log_index> indexes, callback done);
  /// When every connected node stamps its batches.
  [[nodiscard]] wait_handle when_causal(callback done);
  /// When a batch is committed whose stamp is not closed.
  [[nodiscard]] wait_handle when_open(callback done);

 private:
  struct shard_state {
    std::deque<timestamp> in_flight;  ///< ascending; bounded by the shard's commit pipeline
    storage::log_index committed;
    storage::term_number led_term;  ///< 0: not led here
    std::vector<std::uint64_t> voters;
    std::atomic<std::uint64_t> term{0}, commit_index{0};
  };
  struct waiter {
    std::function<bool()> ready;  ///< called with the lock
    callback done;
  };

  wait_handle wait(std::function<bool()> ready, callback done);
  void notify(std::unique_lock<std::mutex> lock);
  [[nodiscard]] timestamp oldest_in_flight() const;
  [[nodiscard]] timestamp closed_locked() const;

  const bool clustered_;
  hybrid_clock clock_;
  mutable std::mutex mutex_;
  std::vector<shard_state> shards_;
  timestamp newest_, closed_;
  bool causal_ = true;
  std::vector<std::weak_ptr<waiter>> waiters_;
};

}  // namespace bv::runtime
