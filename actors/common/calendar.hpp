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

/// "2026-11-21"
std::string day_text(day which);
std::optional<day> parse_day(std::string_view text);

}  // namespace bv::common
