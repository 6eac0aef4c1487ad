#pragma once

#include <algorithm>
#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/devices/telemetry/contracts/series.hpp"
#include "actors/devices/telemetry/views/chart.hpp"

/// What the parts of all queries share. A part reads one partition, for a caller that has been authorized.
namespace bv::telemetry {

struct partition_scope {
  const runtime::projection_view& view;
  std::string_view tenant;
  unsigned partition = 0;
  timestamp now;
};

/// Applies the defaults of a query. Error `window_empty`.
inline result<exact_range> range_of(timestamp from, timestamp until, timestamp now) {
  const auto clamped = [](std::int64_t ns) { return std::clamp<std::int64_t>(ns, 0, from_ms(time_ms_max).ns); };
  const auto until_ns = until == timestamp{} ? from_ms(ceil_to(to_ms(now) + 1, minute_ms)).ns : clamped(until.ns);
  const auto from_ns = clamped(from == timestamp{} ? until_ns - day_ms * ns_per_ms : from.ns);
  if (ceil_to(from_ns, ns_per_ms) > ceil_to(until_ns, ns_per_ms))
    return common::malformed("window_empty", "until must not be before from", "until");
  return exact_range{from_ns, until_ns};
}

struct chart_steps {
  time_range range;  ///< rounded up to milliseconds
  std::string step;
  std::vector<std::int64_t> boundaries;
};

/// Errors: `window_empty`, `time_zone_unknown`, `too_many_buckets`.
result<chart_steps> steps_of(const auto& query, timestamp now) {
  BV_ASSIGN(const auto exact, range_of(query.from, query.until, now));
  if (query.time_zone && !common::is_time_zone(*query.time_zone))
    return common::malformed("time_zone_unknown", "expected a name of the IANA database, such as Europe/Berlin",
                             "timeZone");
  const time_range range{ceil_to(exact.from_ns, ns_per_ms) / ns_per_ms, ceil_to(exact.until_ns, ns_per_ms) / ns_per_ms};
  auto step = query.step ? *query.step : step_for(range, query.max_buckets);
  BV_ASSIGN(auto boundaries, step_boundaries(range, step, query.time_zone.value_or("UTC")));
  return chart_steps{range, std::move(step), std::move(boundaries)};
}

inline std::vector<series::telemetry_bucket> with_means(const std::vector<bucket>& buckets) {
  std::vector<series::telemetry_bucket> items;
  items.reserve(buckets.size());
  for (const auto& one : buckets)
    items.push_back(
        {from_ms(one.at_ms), one.count, one.min, one.max, one.sum / static_cast<double>(one.count), one.sum});
  return items;
}

/// Runs `read` again if a seal has moved the points meanwhile. The devices are in one partition.
template <class Response>
result<Response> read_devices(const runtime::projection_view& view, std::string_view tenant,
                              std::span<const std::string> devices, const series_filter& wanted,
                              const std::function<result<Response>(std::span<const device_reader>)>& read) {
  constexpr int attempts_max = 8;
  for (int attempt = 0; attempt < attempts_max; ++attempt) {
    BV_ASSIGN(const auto readers, device_reader::open(view, tenant, devices, wanted));
    auto response = read(readers);
    BV_ASSIGN(const bool current, readers.front().is_current());
    if (current) return response;
  }
  return failure(
      {error_kind::overloaded, "overloaded", "the series changes too quickly to be read; retry shortly", {}, 100});
}

}  // namespace bv::telemetry
