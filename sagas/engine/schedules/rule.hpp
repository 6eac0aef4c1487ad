#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "runtime/common/calendar.hpp"
#include "sagas/engine/schedules/pattern.hpp"

namespace bv::sagas::schedule {

/// The times of a rule within a period.
struct time_summary {
  std::uint64_t count = 0;
  timestamp first;
  std::vector<timestamp> latest;  ///< oldest first
};

/// When a schedule fires: a set of whole seconds that depends only on the rule's text and zone. Threads: any.
///
/// A local time that a clock change skips fires at the change, and one that it repeats fires the first time. A cron
/// expression for all 24 hours has no such corrections: it fires whenever the local clock matches.
class time_rule {
 public:
  /// An empty zone is UTC. Errors: `schedule_rule_invalid`, also if it never fires; `schedule_zone_unknown`.
  static result<time_rule> parse(std::string_view text, std::string_view zone);

  /// The first `count` times after `after`. There are none from the year 2261 on.
  [[nodiscard]] std::vector<timestamp> next_times(timestamp after, std::size_t count) const;
  /// The times in (`after`, `through`], of which the last `latest_max` are listed.
  [[nodiscard]] time_summary times_between(timestamp after, timestamp through, std::size_t latest_max) const;

  [[nodiscard]] const common::time_zone& zone() const { return zone_; }

 private:
  time_rule(const time_pattern& pattern, common::time_zone zone) : pattern_(pattern), zone_(std::move(zone)) {}

  /// Visits the times in (`after`, `through`] in order, until `visit` returns false.
  void scan(timestamp after, timestamp through, const std::function<bool(timestamp)>& visit) const;

  time_pattern pattern_;
  common::time_zone zone_;
};

/// The rule's first time after `after`. Errors: those of time_rule::parse().
result<timestamp> next_time(std::string_view rule, std::string_view zone, timestamp after);

}  // namespace bv::sagas::schedule
