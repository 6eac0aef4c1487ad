#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

/// Days as they are in a time zone of the IANA database: some have 23 hours, some 25.
namespace bv::common {

using day = std::chrono::sys_days;

bool is_time_zone(std::string_view name);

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
