// Keeps a shard's followers from electing another leader while its actor is busy, as in a long run of slow handlers.
//
// The node's timer then repeats the last append request to each follower, without its entries and commit index. Raft
// tolerates duplicates, and a read is confirmed by messages of its own, so this only restarts the election timers.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>

#include "runtime/cluster/interconnect.hpp"
#include "runtime/replication/types.hpp"

namespace bv::runtime {

/// Threads: the shard's actor and the heartbeat_timer.
class standby_heartbeat {
 public:
  using requests = std::map<node_id, replication::append_request>;

  /// Ten seconds. A shard that is busy for longer counts as hung, and loses its leadership.
  static constexpr std::uint64_t missed_ticks_max = 200;

  void on_sent(node_id to, const replication::append_request& request) {
    const std::lock_guard lock(mutex_);
    if (request.rests)
      last_sent_.erase(to);  // that follower expects no heartbeats
    else
      last_sent_[to] = {.term = request.term,
                        .previous_index = request.previous_index,
                        .previous_term = request.previous_term,
                        .previous_fingerprint = request.previous_fingerprint};
  }

  void on_tick_sent() { unhandled_ticks_.fetch_add(1, std::memory_order_relaxed); }
  void on_tick_handled() { unhandled_ticks_.store(0, std::memory_order_relaxed); }
  /// Whether the shard has missed a whole heartbeat.
  [[nodiscard]] bool is_late() const { return unhandled_ticks_.load(std::memory_order_relaxed) > 1; }

  /// What to send in this heartbeat for a shard that leads in `term`.
  [[nodiscard]] requests due(std::uint64_t term) const {
    if (!is_late() || unhandled_ticks_.load(std::memory_order_relaxed) > missed_ticks_max) return {};
    const std::lock_guard lock(mutex_);
    auto current = last_sent_;
    std::erase_if(current, [term](const auto& sent) { return sent.second.term != term; });
    return current;
  }

 private:
  std::atomic<std::uint64_t> unhandled_ticks_{0};
  mutable std::mutex mutex_;
  requests last_sent_;
};

}  // namespace bv::runtime
