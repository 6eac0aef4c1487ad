#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>

#include "base/time.hpp"

namespace bv::sim {

/// Makes outages and long phases cheap. An idle cluster exchanges millions of heartbeats a day, so the world suspends all
/// nodes together, like paused virtual machines, whenever nothing has happened for a while.
///
/// A suspension ends at the next request, response, restart, or timer of an entity or saga. It is also limited to a
/// multiple of the idle time before it, which bounds the delay of the runtime's periodic work.
///
/// A saga that retries every few minutes would still wake the nodes thousands of times in an outage of days. If timers
/// may be late, the suspensions in an outage therefore grow with its age: ten days have fewer than 200. One thread.
class idle_skipper {
 public:
  /// The nodes run at least this long after any activity or timer, and between two suspensions.
  static constexpr duration awake_min = std::chrono::seconds{15};
  static constexpr int idle_multiple_max = 3;
  /// If timers may be late, this replaces `awake_min` in an outage, except after external activity.
  static constexpr duration outage_awake_min = std::chrono::seconds{2};
  /// If timers may be late, a suspension in an outage lasts at least this part of the outage's age.
  static constexpr int outage_age_divisor = 16;

  /// Counters that change whenever something other than housekeeping happens.
  struct activity_counts {
    std::uint64_t external = 0;  ///< requests of clients, starts of nodes and changes of clocks
    std::uint64_t internal = 0;  ///< records, and responses of services
  };

  explicit idle_skipper(bool timers_may_be_late) : timers_may_be_late_(timers_may_be_late) {}

  /// The first timer after a moment, or `limit` if that is earlier.
  using timer_finder = std::function<timestamp(timestamp after, timestamp limit)>;

  /// Allows suspensions in that period of an outage. Postpones and extends an earlier period, also that of a phase.
  void allow(timestamp from, timestamp until);
  /// Allows suspensions from `now` to `until`, in place of the previous phase.
  void begin_phase(timestamp now, timestamp until);
  [[nodiscard]] bool allowed(timestamp now) const { return from_ <= now && now < end(); }

  /// When the nodes run again; not after `now` if they are running. Requires allowed(now).
  timestamp resume_at(timestamp now, activity_counts activity, const timer_finder& next_timer);

 private:
  [[nodiscard]] timestamp end() const { return std::max(until_, phase_until_); }
  timestamp resume_in_outage_at(timestamp now, const timer_finder& next_timer);

  bool timers_may_be_late_;
  timestamp from_, until_, phase_until_, active_at_, externally_active_at_, resume_at_;
  activity_counts activity_;
};

}  // namespace bv::sim
