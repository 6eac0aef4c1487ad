// Days and local times in IANA time zones.
//
// - `day`, `time_zone`, `day_of`, `beginning_of`, `day_text`, `parse_day`
#pragma once

#include "runtime/common/calendar.hpp"
