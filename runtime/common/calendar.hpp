#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

/// Days as they are in a time zone of the IANA database: some have 23 hours, some 25. A process reads each zone once
/// from /usr/share/zoneinfo, and uses ICU's older data for a name that is not there.
namespace bv::common {

using day = std::chrono::sys_days;

struct zone_rules;

bool is_time_zone(std::string_view name);

/// The offsets from UTC of one zone. Threads: any.
class time_zone {
 public:
  /// The time between two clock changes.
  struct period {
    std::chrono::sys_seconds begin, end;  ///< `end` is exclusive; both are far away if there is no such change
    std::chrono::seconds offset;          ///< local time minus UTC
    std::chrono::seconds previous_offset;
  };

  /// Nothing if there is no such zone.
  static std::optional<time_zone> find(std::string_view name);

  [[nodiscard]] period period_at(std::chrono::sys_seconds moment) const;
  /// RFC 3339 with the zone's offset: "2027-03-28T03:00:00+02:00".
  [[nodiscard]] std::string local_text(timestamp moment) const;

 private:
  std::shared_ptr<const zone_rules> rules_;
};

/// A zone that is unknown is UTC.
day day_of(timestamp moment, std::string_view zone);
/// Its first moment.
timestamp beginning_of(day which, std::string_view zone);

/// As a calendar and a clock on the wall say it; January is 1.
struct local_time {
  int year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0;
};
/// Nothing if there is no such day, or if clocks skip that time there.
std::optional<timestamp> moment_of(const local_time& at, std::string_view zone);

/// "2026-11-21"
std::string day_text(day which);
std::optional<day> parse_day(std::string_view text);

}  // namespace bv::common
