#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/devices/telemetry/views/device_reader.hpp"

namespace bv::telemetry {

inline constexpr std::size_t buckets_max = 10'000;

/// The smallest common step, such as "5m", that fits into the range at most `count_max` times.
std::string step_for(time_range range, std::uint32_t count_max);

/// The starts of the steps that overlap the range, and the end of the last one. `step` is a number and one of s, m, h
/// and d; days are calendar days in `zone`. Error `too_many_buckets`.
result<std::vector<std::int64_t>> step_boundaries(time_range range, std::string_view step, std::string_view zone);

/// One bucket for each step that has points within the range. Where the finer data has expired, a boundary moves back
/// to the start of its minute or hour.
result<std::vector<bucket>> read_buckets(const device_reader& reader, const series_name& series, time_range range,
                                         const std::vector<std::int64_t>& boundaries);

}  // namespace bv::telemetry
