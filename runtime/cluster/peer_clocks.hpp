#pragma once

#include <algorithm>
#include <map>
#include <mutex>
#include <vector>

#include "base/mutation.hpp"
#include "base/time.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "runtime/order/hybrid_clock.hpp"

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
    const auto ahead = theirs - now;
    readings_[from] = {theirs, ahead};
    histories_.try_emplace(from, offset_history{ahead, now, {}}).first->second.add(ahead, now);
  }
  void forget(node_id gone) {
    const std::lock_guard lock(mutex_);
    readings_.erase(gone);
  }
  /// What that node's clock said at `moment` of this node's, or less: much less while nothing was heard.
  [[nodiscard]] timestamp at_least(node_id there, timestamp moment) const {
    const std::lock_guard lock(mutex_);
    return readings_.contains(there) ? moment + histories_.at(there).lowest_since(moment) : beginning;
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

  /// How far a peer's clock has been ahead. The offset rises when that clock is set forward or this node's is set back,
  /// and the new offset would make an earlier moment appear later than it was.
  struct offset_history {
    /// A smaller rise is usually a change in network delay.
    static constexpr duration step_min = std::chrono::milliseconds{100};
    /// Covers the interval between two readings, and a pause that a step hides from `standstill`.
    static constexpr duration step_margin = std::chrono::milliseconds{500};
    /// After a larger correction the history restarts; it would otherwise apply for as long as the correction.
    static constexpr duration set_back_max = std::chrono::minutes{15};
    static constexpr std::size_t earlier_max = 64;

    struct earlier_offset {
      duration ahead;
      timestamp until;  ///< it may apply to moments before this one
    };

    duration newest;
    timestamp heard_at;
    std::vector<earlier_offset> earlier;  ///< ascending in both fields

    void add(duration ahead, timestamp now) {
      if (heard_at - now > set_back_max) *this = {ahead, now, {}};
      if (const auto rise = ahead - newest; rise > duration::zero())
        keep_newest_until(rise < step_min ? now + rise : std::max(now, heard_at) + step_margin);
      newest = ahead;
      heard_at = now;
    }
    void keep_newest_until(timestamp until) {
      if (!earlier.empty()) until = std::max(until, earlier.back().until);
      while (!earlier.empty() && earlier.back().ahead >= newest) earlier.pop_back();
      earlier.push_back({newest, until});
      if (earlier.size() <= earlier_max) return;
      earlier[1].ahead = earlier[0].ahead;
      earlier.erase(earlier.begin());
    }
    [[nodiscard]] duration lowest_since(timestamp moment) const {
      if (mutated("newest-clock-offset-only")) return newest;
      for (const auto& offset : earlier)
        if (moment < offset.until) return std::min(offset.ahead, newest);
      return newest;
    }
  };

  mutable std::mutex mutex_;
  struct reading {
    timestamp time;
    duration ahead;  ///< at least
  };
  std::map<node_id, reading> readings_;
  std::map<node_id, offset_history> histories_;  ///< kept by forget(): a clock can be set while the link is down
};

}  // namespace bv::runtime
