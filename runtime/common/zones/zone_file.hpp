#pragma once

#include <chrono>
#include <optional>
#include <string_view>
#include <vector>

namespace bv::common {

/// Recurring clock changes are listed through this year, in which timestamps end.
inline constexpr std::chrono::year last_zone_year{2262};

/// All offsets from UTC of one time zone. An offset is local time minus UTC.
struct zone_rules {
  struct change {
    std::chrono::sys_seconds at;
    std::chrono::seconds offset;
  };

  /// Replaces any changes from `at` on. Adds nothing if the offset stays the same.
  void add(std::chrono::sys_seconds at, std::chrono::seconds offset);

  std::chrono::seconds first_offset{};
  std::vector<change> changes;  ///< in ascending order of time
};

/// Parses the contents of a file in /usr/share/zoneinfo. Nothing unless it is TZif of version 2 or later, without leap
/// seconds.
std::optional<zone_rules> parse_zone_file(std::string_view contents);

}  // namespace bv::common
