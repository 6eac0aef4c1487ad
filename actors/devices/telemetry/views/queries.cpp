#include <algorithm>
#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <set>

#include "actors/devices/telemetry/contracts/series.hpp"
#include "actors/devices/telemetry/telemetry.hpp"
#include "actors/devices/telemetry/views/chart.hpp"

namespace bv::telemetry {
namespace {

using runtime::asking;
using runtime::projection_view;

result<void> check_reader(const asking& from, std::string_view device) {
  if (from.principal.empty() || from.has_scope("telemetry:read:any") || is_principal_of(from.principal, device))
    return {};
  return failure(error_kind::forbidden, "not_owner",
                 "another device's telemetry requires the scope telemetry:read:any");
}

/// A stored time is a whole millisecond, so rounding both ends up selects the same points.
result<time_range> range_of(timestamp from, timestamp until, timestamp now) {
  const auto round_up = [](timestamp moment) {
    return std::clamp<std::int64_t>(to_ms(moment) + (moment.ns % ns_per_ms > 0 ? 1 : 0), 0, time_ms_max);
  };
  const auto until_ms = until == timestamp{} ? ceil_to(to_ms(now) + 1, minute_ms) : round_up(until);
  const auto from_ms = from == timestamp{} ? std::max<std::int64_t>(0, until_ms - day_ms) : round_up(from);
  if (from_ms > until_ms) return common::malformed("window_empty", "until must not be before from", "until");
  return time_range{from_ms, until_ms};
}

/// Runs `read` again if a seal has moved the points meanwhile. The devices are in one partition.
template <class Response>
result<Response> read_devices(const projection_view& view, std::string_view tenant,
                              std::span<const std::string> devices, std::string_view only_series,
                              const std::function<result<Response>(std::span<const device_reader>)>& read) {
  constexpr int attempts_max = 8;
  for (int attempt = 0; attempt < attempts_max; ++attempt) {
    BV_ASSIGN(const auto readers, device_reader::open(view, tenant, devices, only_series));
    auto response = read(readers);
    BV_ASSIGN(const bool current, readers.front().is_current());
    if (current) return response;
  }
  return failure(
      {error_kind::overloaded, "overloaded", "the series changes too quickly to be read; retry shortly", {}, 100});
}

template <class Response>
result<Response> read_device(const projection_view& view, std::string_view tenant, const std::string& device,
                             std::string_view only_series,
                             const std::function<result<Response>(const device_reader&)>& read) {
  return read_devices<Response>(view, tenant, {&device, 1}, only_series,
                                [&](auto readers) { return read(readers.front()); });
}

result<std::vector<series::device_last_seen>> last_seen_of(std::span<const device_reader> readers) {
  std::vector<series::device_last_seen> found;
  for (const auto& reader : readers) {
    std::int64_t last_ms = 0;
    BV_ASSIGN(const auto all, reader.all_series());
    for (const auto& one : all) {
      BV_ASSIGN(const auto latest, reader.latest(one));
      if (latest) last_ms = std::max(last_ms, latest->at_ms);
    }
    if (last_ms > 0) found.push_back({reader.device(), from_ms(last_ms)});
  }
  return found;
}

result<series::last_seen_list> list_last_seen(const series::list_last_seen& query, const asking& from,
                                              std::string_view tenant, const projection_view& view) {
  std::map<unsigned, std::vector<std::string>> by_partition;
  for (const auto& device : std::set(query.devices.begin(), query.devices.end())) {
    BV_TRY(check_reader(from, device));
    if (entity_key::make(tenant, partition_type, device)) by_partition[partition_of(device)].push_back(device);
  }
  series::last_seen_list list;
  for (const auto& [partition, devices] : by_partition) {
    BV_ASSIGN(const auto found,
              read_devices<std::vector<series::device_last_seen>>(view, tenant, devices, {}, last_seen_of));
    list.items.insert(list.items.end(), found.begin(), found.end());
  }
  std::ranges::sort(list.items, {}, &series::device_last_seen::device);
  return list;
}

/// Merges the first devices of each partition, in the order of their keys.
result<series::telemetry_devices_page> list_devices(const series::list_telemetry_devices& query, const asking& from,
                                                    std::string_view tenant, const projection_view& view) {
  if (!from.principal.empty() && !from.has_scope("telemetry:read:any"))
    return failure(error_kind::forbidden, "not_owner", "listing devices requires the scope telemetry:read:any");
  std::map<std::string, std::uint32_t> series_counts;  // by "DEVICE/"
  for (unsigned partition = 0; partition < partition_count; ++partition) {
    const row_keys keys(partition_key(tenant, partition));
    auto prefix = keys.series({}, {});
    prefix.pop_back();
    const auto first = query.cursor ? keys.series(*query.cursor, "\xff") : prefix;
    BV_TRY(view.scan(first, prefix + '\xff', false, [&](bytes_view key, bytes_view) {
      key.remove_prefix(prefix.size());
      const std::string device(key.substr(0, key.find('/') + 1));
      ++series_counts[device];
      if (series_counts.size() > query.limit + 1) series_counts.erase(std::prev(series_counts.end()));
      return series_counts.contains(device);
    }));
  }
  series::telemetry_devices_page page;
  for (const auto& [device, count] : series_counts)
    if (page.items.size() < query.limit)
      page.items.push_back({device.substr(0, device.size() - 1), count});
    else
      page.next_cursor = page.items.back().id;
  return page;
}

result<series::device_series_list> list_series(const series::list_device_series& query, const asking& from,
                                               std::string_view tenant, const projection_view& view) {
  using response = series::device_series_list;
  BV_TRY(check_reader(from, query.device));
  return read_device<response>(view, tenant, query.device, {}, [](const device_reader& reader) -> result<response> {
    response list;
    BV_ASSIGN(const auto all, reader.all_series());
    for (const auto& one : all) {
      BV_ASSIGN(const auto latest, reader.latest(one));
      list.items.push_back({.name = one.name});
      if (latest) list.items.back().latest = series::telemetry_point{from_ms(latest->at_ms), latest->value};
    }
    return list;
  });
}

result<series::series_points> read_points(const series::read_series_points& query, const asking& from,
                                          std::string_view tenant, const projection_view& view) {
  using response = series::series_points;
  BV_TRY(check_reader(from, query.device));
  BV_ASSIGN(const auto range, range_of(query.from, query.until, from.now));
  return read_device<response>(view, tenant, query.device, query.series,
                               [&](const device_reader& reader) -> result<response> {
                                 BV_ASSIGN(const auto wanted, reader.find_series(query.series));
                                 BV_ASSIGN(const auto points, reader.points(wanted, range, query.limit + 1));
                                 response page;
                                 for (const auto& point : points)
                                   if (page.items.size() < query.limit)
                                     page.items.push_back({from_ms(point.at_ms), point.value});
                                   else
                                     page.next_from = from_ms(point.at_ms);
                                 return page;
                               });
}

result<series::series_buckets> read_chart(const series::read_series_buckets& query, const asking& from,
                                          std::string_view tenant, const projection_view& view) {
  using response = series::series_buckets;
  BV_TRY(check_reader(from, query.device));
  BV_ASSIGN(const auto range, range_of(query.from, query.until, from.now));
  if (query.time_zone && !common::is_time_zone(*query.time_zone))
    return common::malformed("time_zone_unknown", "expected a name of the IANA database, such as Europe/Berlin",
                             "timeZone");
  const auto step = query.step ? *query.step : step_for(range, query.max_buckets);
  BV_ASSIGN(const auto boundaries, step_boundaries(range, step, query.time_zone.value_or("UTC")));
  return read_device<response>(
      view, tenant, query.device, query.series, [&](const device_reader& reader) -> result<response> {
        BV_ASSIGN(const auto wanted, reader.find_series(query.series));
        BV_ASSIGN(const auto buckets, read_buckets(reader, wanted, range, boundaries));
        response chart{.step = step};
        for (const auto& one : buckets)
          chart.items.push_back(
              {from_ms(one.at_ms), one.count, one.min, one.max, one.sum / static_cast<double>(one.count), one.sum});
        return chart;
      });
}

result<series::rejected_points_list> list_rejections(const series::list_rejected_points& query, const asking& from,
                                                     std::string_view tenant, const projection_view& view) {
  BV_TRY(check_reader(from, query.device));
  const auto prefix = row_keys(partition_key(tenant, partition_of(query.device))).rejection(query.device, {});
  series::rejected_points_list list;
  result<void> decoded;
  BV_TRY(view.scan(prefix, prefix + '\xff', false, [&](bytes_view, bytes_view row) {
    partition::rejected_points total;
    decoded = decode(row, total);
    list.total += total.count;
    list.items.push_back({total.code, total.count, total.last_at, total.series, total.message});
    return decoded.has_value();
  }));
  BV_TRY(std::move(decoded));
  return list;
}

template <class Query, class Response>
make_query query_from(result<Response> (*answer)(const Query&, const asking&, std::string_view,
                                                 const projection_view&)) {
  return [answer](common::view_handle view) {
    return std::make_unique<common::query_of<Query, Response>>(std::move(view), answer);
  };
}

}  // namespace

std::vector<make_query> series_queries() {
  return {query_from(list_series), query_from(list_last_seen),  query_from(read_points),
          query_from(read_chart),  query_from(list_rejections), query_from(list_devices)};
}

}  // namespace bv::telemetry
