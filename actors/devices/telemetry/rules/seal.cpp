// A seal stores only points that no earlier seal has stored. Blocks are therefore disjoint, and the roll-ups of a seal
// are parts that add up. A late point adds one part to its minute and its hour, and nothing is recomputed.
#include "actors/devices/telemetry/rules/seal.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>

#include "actors/devices/telemetry/contracts/settings.hpp"
#include "actors/devices/telemetry/rules/rows.hpp"

namespace bv::telemetry {
namespace {

/// A series with at most this average keeps its points in place of minute roll-ups.
constexpr std::size_t sparse_points_per_minute_max = 12;

template <class Entry>
void add_block(bytes& blocks, std::uint32_t series, const std::vector<Entry>& entries) {
  storage::put_varint(blocks, series);
  storage::put_prefixed(blocks, encode_block(entries));
}

/// Horizons never move back. The extra hour admits a point that was just young enough when it arrived.
partition::horizons next_horizons(const partition::horizons& before, const store_settings& chosen, timestamp now) {
  const auto next = [&](std::int64_t horizon_ms, duration keep) {
    return std::max(horizon_ms, floor_to(std::max<std::int64_t>(0, to_ms(now - keep) - hour_ms), hour_ms));
  };
  return {next(before.points_ms, chosen.keep_points), next(before.minutes_ms, chosen.keep_minutes),
          next(before.hours_ms, chosen.keep_hours)};
}

std::vector<partition::rejected_points> changed_rejections(const partition::state& current, timestamp expired_before) {
  std::vector<partition::rejected_points> changed;
  for (const auto& total : current.rejections)
    if (total.last_at < expired_before)
      changed.push_back({.device = total.device, .code = total.code, .count = 0});
    else if (current.rejected_since_seal != timestamp{} && total.last_at >= current.rejected_since_seal)
      changed.push_back(total);
  return changed;
}

/// The open points of a series that are not sealed yet, sorted.
result<std::vector<sample>> new_points_of(const partition::state& current, const partition::open_series& series,
                                          std::int64_t comparable_from_ms, const runtime::context& ctx) {
  auto points = open_points_of(series);
  normalize(points);
  if (points.front().at_ms >= series.sealed_until_ms || mutated("repeated-point-sealed-again")) return points;
  const row_keys keys(ctx.self);
  const auto find = [&](bytes_view key) { return ctx.known.find(read_model_name, key); };
  if (partition_row::from(find(keys.partition())).seals != current.seals)
    return failure({error_kind::overloaded, "overloaded", "the series store is catching up; retry shortly", {}, 100});
  // After a long outage, a late point may have expired together with the block that it would be compared with.
  std::erase_if(
      points, [&](const sample& point) { return point.at_ms < std::min(comparable_from_ms, series.sealed_until_ms); });
  BV_TRY(remove_sealed(points, keys, series.number, series.sealed_until_ms, find));
  return points;
}

}  // namespace

std::vector<sample> open_points_of(const partition::open_series& series) {
  std::vector<sample> points;
  std::int64_t at_ms = 0;
  for (storage::decoder in(series.points); in.ok && !in.rest.empty();) {
    at_ms += unzigzag(in.varint());
    points.push_back({at_ms, take_value(in)});
  }
  return points;
}

result<std::vector<partition::event>> seal_events(const partition::state& current, const runtime::context& ctx) {
  const auto chosen = settings_from(ctx.known.find(runtime::settings_name, settings_row));
  const auto comparable_from_ms = to_ms(ctx.now - chosen.keep_points - log_margin + clock_lead_max);
  partition::points_sealed dense;
  partition::minutes_sealed minutes;
  partition::hours_sealed hours{.hours = {},
                                .number = current.seals + 1,
                                .at = ctx.now,
                                .horizons = next_horizons(current.horizons, chosen, ctx.now),
                                .rejections = changed_rejections(current, ctx.now - chosen.keep_points)};
  for (const auto& device : current.devices)
    for (const auto& series : device.series) {
      if (series.points.empty()) continue;
      BV_ASSIGN(const auto points, new_points_of(current, series, comparable_from_ms, ctx));
      if (points.empty()) continue;
      std::vector<bucket> buckets(points.size());
      std::ranges::transform(points, buckets.begin(), bucket_of);
      buckets = roll_up(std::move(buckets), minute_ms);
      if (points.size() <= sparse_points_per_minute_max * buckets.size()) {
        add_block(minutes.sparse_points, series.number, points);
      } else {
        add_block(dense.points, series.number, points);
        add_block(minutes.minutes, series.number, buckets);
      }
      add_block(hours.hours, series.number, roll_up(std::move(buckets), hour_ms));
    }
  std::vector<partition::event> events;
  if (!dense.points.empty()) events.emplace_back(std::move(dense));
  if (!hours.hours.empty()) events.emplace_back(std::move(minutes));
  events.emplace_back(std::move(hours));
  return events;
}

}  // namespace bv::telemetry
