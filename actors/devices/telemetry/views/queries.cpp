// A query of one partition makes many reads. If the partition is on another node, the whole part runs there: the key of
// a computed row names the partition and carries the query.

#include <algorithm>
#include <bitvelocity/toolkit/contract.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <charconv>
#include <map>
#include <set>
#include <variant>

#include "actors/devices/telemetry/contracts/series.hpp"
#include "actors/devices/telemetry/telemetry.hpp"
#include "actors/devices/telemetry/views/fleet_queries.hpp"
#include "actors/devices/telemetry/views/labels.hpp"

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

result<void> check_fleet_reader(const asking& from) {
  if (from.principal.empty() || from.has_scope("telemetry:read:any")) return {};
  return failure(error_kind::forbidden, "not_owner", "a query across devices requires the scope telemetry:read:any");
}

template <class Response>
result<Response> read_device(const projection_view& view, std::string_view tenant, const std::string& device,
                             std::string_view only_series,
                             const std::function<result<Response>(const device_reader&)>& read) {
  const auto wanted = [&](auto, std::string_view name) { return only_series.empty() || name == only_series; };
  return read_devices<Response>(view, tenant, {&device, 1}, wanted,
                                [&](auto readers) { return read(readers.front()); });
}

result<std::vector<series::device_last_seen>> last_seen_of(std::span<const device_reader> readers) {
  std::vector<series::device_last_seen> found;
  for (const auto& reader : readers) {
    std::int64_t last_ns = 0;
    BV_ASSIGN(const auto all, reader.all_series());
    for (const auto& one : all) {
      BV_ASSIGN(const auto latest, reader.latest(one));
      if (latest) last_ns = std::max(last_ns, latest->at_ns());
    }
    if (last_ns > 0) found.push_back({reader.device(), {last_ns}});
  }
  return found;
}

series::telemetry_point point_of(const sample& point) {
  return {{point.at_ns()},
          point.value,
          std::optional<std::string>(exact_text(point.exact)),
          std::optional<std::string>(exact_integer(point.exact)),
          point.extra_ns > 0 ? std::optional(to_rfc3339({point.at_ns()})) : std::nullopt};
}

/// JSON cuts `nextFrom` to milliseconds, so a page ends with one. It exceeds `limit` if its only millisecond does.
result<points_page> read_page(const device_reader& reader, const series_name& series, exact_range range,
                              std::size_t limit) {
  constexpr std::size_t page_size_max = 100'000;
  BV_ASSIGN(auto page, reader.points(series, range, limit));
  if (page.next && to_ms(*page.next) == page.points.front().at_ms) {
    const auto end_ns = std::min(range.until_ns, from_ms(to_ms(*page.next) + 1).ns);
    BV_ASSIGN(page, reader.points(series, {range.from_ns, end_ns}, page_size_max));
    if (page.next)
      return common::malformed("selection_too_large",
                               "the millisecond of " + to_rfc3339(*page.next) +
                                   " does not fit a page; select a part of it with from and until");
    BV_ASSIGN(const auto rest, reader.points(series, {end_ns, range.until_ns}, 0));
    page.next = rest.next;
  }
  if (!page.next) return page;
  page.next = from_ms(to_ms(*page.next));
  std::erase_if(page.points, [&](const sample& point) { return point.at_ns() >= page.next->ns; });
  return page;
}

// The parts. Each reads one partition, for a caller that has been authorized.

result<series::last_seen_list> read_partition(const series::list_last_seen& query, const partition_scope& scope) {
  series::last_seen_list list;
  BV_ASSIGN(list.items, read_devices<std::vector<series::device_last_seen>>(scope.view, scope.tenant, query.devices, {},
                                                                            last_seen_of));
  return list;
}

/// One device more than a page, in the order of their keys.
result<series::telemetry_devices_page> read_partition(const series::list_telemetry_devices& query,
                                                      const partition_scope& scope) {
  const row_keys keys(partition_key(scope.tenant, scope.partition));
  auto prefix = keys.series({}, {});
  prefix.pop_back();
  const auto first = query.cursor ? keys.series(*query.cursor, "\xff") : prefix;
  series::telemetry_devices_page page;
  BV_TRY(scope.view.scan(first, prefix + '\xff', false, [&](bytes_view key, bytes_view) {
    key.remove_prefix(prefix.size());
    const auto device = key.substr(0, key.find('/'));
    if (page.items.empty() || page.items.back().id != device) {
      if (page.items.size() > query.limit) return false;
      page.items.push_back({std::string(device), 0});
    }
    ++page.items.back().series;
    return true;
  }));
  return page;
}

result<series::device_series_list> read_partition(const series::list_device_series& query,
                                                  const partition_scope& scope) {
  using response = series::device_series_list;
  return read_device<response>(
      scope.view, scope.tenant, query.device, {}, [](const device_reader& reader) -> result<response> {
        response list;
        BV_ASSIGN(const auto all, reader.all_series());
        for (const auto& one : all) {
          BV_ASSIGN(const auto latest, reader.latest(one));
          auto [metric, tags] = split_series_name(one.name);
          list.items.push_back(
              {one.name, latest ? std::optional(point_of(*latest)) : std::nullopt, std::move(metric), std::move(tags)});
        }
        return list;
      });
}

result<series::series_points> read_partition(const series::read_series_points& query, const partition_scope& scope) {
  using response = series::series_points;
  BV_ASSIGN(const auto range, range_of(query.from, query.until, scope.now));
  return read_device<response>(scope.view, scope.tenant, query.device, query.series,
                               [&](const device_reader& reader) -> result<response> {
                                 BV_ASSIGN(const auto wanted, reader.find_series(query.series));
                                 BV_ASSIGN(const auto found, read_page(reader, wanted, range, query.limit));
                                 response page{.next_from = found.next.value_or(timestamp{})};
                                 std::ranges::transform(found.points, std::back_inserter(page.items), point_of);
                                 return page;
                               });
}

result<series::series_buckets> read_partition(const series::read_series_buckets& query, const partition_scope& scope) {
  using response = series::series_buckets;
  BV_ASSIGN(const auto steps, steps_of(query, scope.now));
  return read_device<response>(
      scope.view, scope.tenant, query.device, query.series, [&](const device_reader& reader) -> result<response> {
        BV_ASSIGN(const auto wanted, reader.find_series(query.series));
        BV_ASSIGN(const auto buckets, read_buckets(reader, wanted, steps.range, steps.boundaries));
        return response{.step = steps.step, .items = with_means(buckets)};
      });
}

result<series::rejected_points_list> read_partition(const series::list_rejected_points& query,
                                                    const partition_scope& scope) {
  const auto prefix = row_keys(partition_key(scope.tenant, scope.partition)).rejection(query.device, {});
  series::rejected_points_list list;
  result<void> decoded;
  BV_TRY(scope.view.scan(prefix, prefix + '\xff', false, [&](bytes_view, bytes_view row) {
    partition::rejected_points total;
    decoded = decode(row, total);
    list.total += total.count;
    list.items.push_back({total.code, total.count, total.last_at, total.series, total.message});
    return decoded.has_value();
  }));
  BV_TRY(std::move(decoded));
  return list;
}

/// The index of a query is stored in keys that nodes exchange, so new ones go last.
using partition_query =
    std::variant<series::list_last_seen, series::list_telemetry_devices, series::list_device_series,
                 series::read_series_points, series::read_series_buckets, series::list_rejected_points,
                 series::aggregate_bv_series, series::select_bv_series>;

/// q TENANT / PARTITION / INDEX TIME QUERY
template <class Query>
bytes partition_query_key(const Query& query, const partition_scope& scope) {
  bytes key(runtime::computed_key_prefix);
  key.append("q").append(scope.tenant).append("/").append(std::to_string(scope.partition)).append("/");
  storage::put_varint(key, schema::ordinal_of<partition_query, Query>());
  storage::put_fixed(key, scope.now.ns);
  return key.append(encode(query));
}

template <std::size_t Index = 0>
result<bytes> read_partition_encoded(std::uint64_t index, bytes_view parameters, const partition_scope& scope) {
  if constexpr (Index == std::variant_size_v<partition_query>) {
    return failure(error_kind::unavailable, "cluster_upgrading", "a node of an earlier version cannot run this query");
  } else {
    if (index != Index) return read_partition_encoded<Index + 1>(index, parameters, scope);
    std::variant_alternative_t<Index, partition_query> query;
    BV_TRY(decode(parameters, query));
    return read_partition(query, scope).map([](const auto& response) { return encode(response); });
  }
}

template <class Query>
auto read_anywhere(const Query& query, const partition_scope& scope) -> decltype(read_partition(query, scope)) {
  if (!scope.view.is_partial()) return read_partition(query, scope);
  BV_ASSIGN(const auto encoded, scope.view.get(partition_query_key(query, scope)));
  typename decltype(read_partition(query, scope))::value_type response;
  BV_TRY(decode(encoded.value_or(bytes()), response));
  return response;
}

template <class Query>
auto query_device(const Query& query, const asking& from, std::string_view tenant, const projection_view& view)
    -> decltype(read_partition(query, std::declval<const partition_scope&>())) {
  BV_TRY(check_reader(from, query.device));
  return read_anywhere(query, {view, tenant, partition_of(query.device), from.now});
}

result<series::last_seen_list> list_last_seen(const series::list_last_seen& query, const asking& from,
                                              std::string_view tenant, const projection_view& view) {
  std::map<unsigned, series::list_last_seen> by_partition;
  for (const auto& device : std::set(query.devices.begin(), query.devices.end())) {
    BV_TRY(check_reader(from, device));
    if (entity_key::make(tenant, partition_type, device)) by_partition[partition_of(device)].devices.push_back(device);
  }
  if (view.is_partial())
    for (const auto& part : by_partition) view.expect(partition_query_key(part.second, {view, tenant, part.first, {}}));
  series::last_seen_list list;
  for (const auto& [partition, part] : by_partition) {
    BV_ASSIGN(const auto found, read_anywhere(part, {view, tenant, partition, {}}));
    list.items.insert(list.items.end(), found.items.begin(), found.items.end());
  }
  std::ranges::sort(list.items, {}, &series::device_last_seen::device);
  return list;
}

/// Merges the first devices of each partition, in the order of their keys.
result<series::telemetry_devices_page> list_devices(const series::list_telemetry_devices& query, const asking& from,
                                                    std::string_view tenant, const projection_view& view) {
  BV_TRY(check_fleet_reader(from));
  std::map<std::string, std::uint32_t> series_counts;  // by "DEVICE/"
  // A partition rarely has more than its share of a page, so it is asked for a part of one at a time.
  auto first_part = query;
  first_part.limit = query.limit / (partition_count / 2) + 2;
  for (unsigned partition = 0; view.is_partial() && partition < partition_count; ++partition)
    view.expect(partition_query_key(first_part, {view, tenant, partition, {}}));
  std::vector<std::pair<unsigned, std::string>> continued;  // with their last device
  const auto add = [&](const series::list_telemetry_devices& part, unsigned partition) -> result<void> {
    BV_ASSIGN(const auto found, read_anywhere(part, {view, tenant, partition, {}}));
    for (const auto& device : found.items) series_counts.emplace(device.id + '/', device.series);
    while (series_counts.size() > query.limit + 1) series_counts.erase(std::prev(series_counts.end()));
    if (found.items.size() > part.limit) continued.emplace_back(partition, found.items.back().id);
    return {};
  };
  for (unsigned partition = 0; partition < partition_count; ++partition) BV_TRY(add(first_part, partition));
  for (const auto& [partition, last] : std::exchange(continued, {})) {
    auto rest = query;
    rest.cursor = last;
    if (series_counts.contains(last + '/')) BV_TRY(add(rest, partition));
  }
  series::telemetry_devices_page page;
  for (const auto& [device, count] : series_counts)
    if (page.items.size() < query.limit)
      page.items.push_back({device.substr(0, device.size() - 1), count});
    else
      page.next_cursor = page.items.back().id;
  return page;
}

/// Runs the parts of a query across devices, and merges their responses.
template <class Merger, class Query>
auto query_fleet(const Query& query, const asking& from, std::string_view tenant, const projection_view& view)
    -> decltype(read_partition(query, std::declval<const partition_scope&>())) {
  BV_TRY(check_fleet_reader(from));
  BV_ASSIGN(const auto parts, parts_of(query, from, tenant));
  if (view.is_partial())
    for (const auto& part : parts) view.expect(partition_query_key(part.second, {view, tenant, part.first, from.now}));
  BV_ASSIGN(auto merger, Merger::make(query, from.now));
  for (const auto& part : parts) {
    BV_ASSIGN(auto found, read_anywhere(part.second, {view, tenant, part.first, from.now}));
    BV_TRY(merger.add(std::move(found)));
  }
  return std::move(merger).finish();
}

template <class Query, class Response>
make_query query_from(result<Response> (*answer)(const Query&, const asking&, std::string_view,
                                                 const projection_view&)) {
  return [answer](common::view_handle view) {
    return std::make_unique<common::query_of<Query, Response>>(std::move(view), answer);
  };
}

}  // namespace

result<bytes> run_partition_query(bytes_view key, const runtime::projection_view& view) {
  const auto tenant_end = key.find('/'), partition_end = key.find('/', tenant_end + 1);
  unsigned partition = 0;
  std::from_chars(key.data() + tenant_end + 1, key.data() + partition_end, partition);
  storage::decoder in(key.substr(partition_end + 1));
  const auto index = in.varint();
  const timestamp now{in.fixed<std::int64_t>()};
  return read_partition_encoded(index, in.rest, {view, key.substr(1, tenant_end - 1), partition, now});
}

std::vector<make_query> series_queries() {
  return {query_from(query_device<series::list_device_series>),
          query_from(list_last_seen),
          query_from(query_device<series::read_series_points>),
          query_from(query_device<series::read_series_buckets>),
          query_from(query_device<series::list_rejected_points>),
          query_from(list_devices),
          query_from(query_fleet<aggregate_merger, series::aggregate_bv_series>),
          query_from(query_fleet<selection_merger, series::select_bv_series>)};
}

}  // namespace bv::telemetry
