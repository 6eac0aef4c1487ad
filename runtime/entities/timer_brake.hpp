#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "base/time.hpp"

namespace bv::runtime {

/// Keeps an entity's timer from filling the log when it is due again after every firing. Such a timer may be working
/// off a backlog, so it fires in bursts, with growing pauses between them. A periodic timer that is catching up with
/// the clock is not paused.
class timer_brake {
 public:
  static constexpr std::uint32_t burst_size = 1000;
  static constexpr duration pause_min = std::chrono::seconds{1}, pause_max = std::chrono::seconds{60};

  /// The timer command at `fired_at` stored events, and the timer is now set to `next` (0: none). Returns true if a
  /// pause begins `now`.
  bool on_fired(timestamp fired_at, timestamp next, timestamp now) {
    if (next == timestamp{} || next > fired_at) {
      *this = {};
      return false;
    }
    const auto lag = fired_at - next;
    if (firings_++ == 0) first_lag_ = lag;
    if (firings_ < burst_size) return false;
    firings_ = 0;
    if (first_lag_ - lag >= pause_min) return false;
    pause_ = std::clamp(2 * pause_, pause_min, pause_max);
    paused_until_ = now + pause_;
    return true;
  }

  [[nodiscard]] bool in_burst() const { return firings_ > 0; }
  [[nodiscard]] timestamp paused_until() const { return paused_until_; }

 private:
  std::uint32_t firings_ = 0;  ///< in this burst
  duration first_lag_{};       ///< how far the timer was behind the clock when the burst began
  duration pause_{};
  timestamp paused_until_;
};

}  // namespace bv::runtime
