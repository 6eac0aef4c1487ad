#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <limits>

#include "base/time.hpp"

namespace bv::runtime {

inline constexpr timestamp end_of_time{std::numeric_limits<std::int64_t>::max()};

/// How a node corrects its wall clock for stamps.
struct clock_correction {
  duration ahead{};                 ///< added to the wall clock
  timestamp ceiling = end_of_time;  ///< a later reading is taken for a wrong clock
};

/// A hybrid logical clock (Kulkarni et al., "Logical Physical Clocks", 2014) whose logical counter is the nanosecond.
/// A stamp is close to wall time, and greater than every stamp that this node has issued or observed. Threads: any.
class hybrid_clock {
 public:
  timestamp next(timestamp wall) {
    const auto physical = std::min(wall + ahead_.load(), timestamp{ceiling_ns_}).ns;
    auto latest = latest_ns_.load();
    while (!latest_ns_.compare_exchange_weak(latest, std::max(latest + 1, physical))) {
    }
    return {std::max(latest + 1, physical)};
  }

  void observe(timestamp stamp) {
    auto latest = latest_ns_.load();
    while (latest < stamp.ns && !latest_ns_.compare_exchange_weak(latest, stamp.ns)) {
    }
  }

  void correct(const clock_correction& correction) {
    ahead_ = correction.ahead;
    ceiling_ns_ = correction.ceiling.ns;
  }

  /// The greatest stamp issued or observed.
  [[nodiscard]] timestamp latest() const { return {latest_ns_}; }

 private:
  std::atomic<std::int64_t> latest_ns_{0}, ceiling_ns_{end_of_time.ns};
  std::atomic<duration> ahead_{duration::zero()};
};

}  // namespace bv::runtime
