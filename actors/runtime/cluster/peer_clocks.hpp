#pragma once

#include <map>
#include <mutex>

#include "actors/runtime/cluster/interconnect.hpp"
#include "actors/runtime/order/hybrid_clock.hpp"
#include "base/time.hpp"

namespace bv::runtime {

/// What the clocks of other nodes say: each heartbeat bears its sender's. How long one was on its way nobody knows, so
/// all that can be said is "at least". Threads: any.
class peer_clocks {
 public:
  /// A clock that is further ahead of the others is taken to be wrong.
  static constexpr duration skew_max = std::chrono::seconds{10};

  /// A heartbeat that left at `theirs` came at `now`.
  void hear(node_id from, timestamp theirs, timestamp now) {
    const std::lock_guard lock(mutex_);
    readings_[from] = {theirs, theirs - now};
  }
  void forget(node_id gone) {
    const std::lock_guard lock(mutex_);
    readings_.erase(gone);
  }
  /// What that node's clock said at `moment` of this node's, or less: much less while nothing was heard.
  [[nodiscard]] timestamp at_least(node_id there, timestamp moment) const {
    const std::lock_guard lock(mutex_);
    const auto known = readings_.find(there);
    return known == readings_.end() ? beginning : moment + known->second.ahead;
  }

  /// Stamps follow the fastest plausible clock of the cluster. So a command that a client sends after the response to
  /// another gets the later stamp, even if no frame has yet passed between the two leaders.
  [[nodiscard]] clock_correction correction() const {
    const std::lock_guard lock(mutex_);
    if (readings_.empty()) return {};
    clock_correction found{.ceiling = {}};
    for (const auto& [node, peer] : readings_) {
      if (peer.ahead <= skew_max) found.ahead = std::max(found.ahead, peer.ahead);
      found.ceiling = std::max(found.ceiling, peer.time + skew_max);
    }
    return found;
  }

 private:
  /// 0 would say that the sender doesn't know of clocks.
  static constexpr timestamp beginning{1};

  mutable std::mutex mutex_;
  struct reading {
    timestamp time;
    duration ahead;  ///< at least
  };
  std::map<node_id, reading> readings_;
};

}  // namespace bv::runtime
