// A seal stores only points that no earlier seal has stored. Blocks are therefore disjoint, and the roll-ups of a seal
// are parts that add up. A late point adds one part to its minute and its hour, and nothing is recomputed. Only a
// correction or a deletion erases what earlier seals have stored (changes.hpp).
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
  if (entries.empty()) return;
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

/// After a long outage, the log may have dropped the blocks before this time, and a rebuilt read model lacks them.
std::int64_t comparable_from_ms(const store_settings& chosen, timestamp now) {
  return ceil_to(std::max<std::int64_t>(0, to_ms(now - chosen.keep_points - log_margin + clock_lead_max)), hour_ms);
}

result<series_changes> changes_of(const partition::state& current, const partition::open_series& series,
                                  std::optional<exact_range> deleted, std::int64_t comparable_ms,
                                  const runtime::context& ctx) {
  auto points = open_points_of(series);
  normalize(points);
  if (!deleted && (points.front().at_ms >= series.sealed_until_ms || mutated("repeated-point-sealed-again")))
    return series_changes{.added = std::move(points)};
  const row_keys keys(ctx.self);
  if (partition_row::from(ctx.known.find(read_model_name, keys.partition())).seals != current.seals)
    return failure({error_kind::overloaded, "overloaded", "the series store is catching up; retry shortly", {}, 100});
  std::erase_if(points,
                [&](const sample& point) { return point.at_ms < std::min(comparable_ms, series.sealed_until_ms); });
  return plan_changes(std::move(points), deleted, sealed_part_of(series, keys, ctx));
}

}  // namespace

std::vector<sample> open_points_of(const partition::open_series& series) {
  std::vector<sample> points;
  std::int64_t at_ms = 0;
  for (storage::decoder in(series.points); in.ok && !in.rest.empty();) {
    at_ms += unzigzag(in.varint());
    point_details details;
    const auto value = take_value(in, details);
    points.push_back(sample_of(at_ms, value, details));
  }
  return points;
}

sealed_series sealed_part_of(const partition::open_series& series, const row_keys& keys, const runtime::context& ctx) {
  return {keys, series.number, series.sealed_until_ms,
          [&ctx](bytes_view key) { return ctx.known.find(read_model_name, key); }};
}

std::int64_t complete_from_ms(const partition::state& current, const runtime::context& ctx) {
  const auto chosen = settings_from(ctx.known.find(runtime::settings_name, settings_row));
  return std::max(current.horizons.points_ms, comparable_from_ms(chosen, ctx.now));
}

result<std::vector<partition::event>> seal_events(const partition::state& current, const runtime::context& ctx,
                                                  std::optional<range_deletion> deletion) {
  const auto chosen = settings_from(ctx.known.find(runtime::settings_name, settings_row));
  const auto comparable_ms = comparable_from_ms(chosen, ctx.now);
  partition::points_sealed dense;
  partition::minutes_sealed minutes;
  partition::hours_sealed hours{.hours = {},
                                .number = current.seals + 1,
                                .at = ctx.now,
                                .horizons = next_horizons(current.horizons, chosen, ctx.now),
                                .rejections = changed_rejections(current, ctx.now - chosen.keep_points),
                                .erased = {}};
  for (const auto& device : current.devices)
    for (const auto& series : device.series) {
      const auto deleted =
          deletion && deletion->series == series.number ? std::optional(deletion->range) : std::nullopt;
      if (series.points.empty() && !deleted) continue;
      BV_ASSIGN(const auto changes, changes_of(current, series, deleted, comparable_ms, ctx));
      if (!changes.erased.ranges.empty()) {
        storage::put_varint(hours.erased, series.number);
        storage::put_prefixed(hours.erased, changes.erased.encoded());
        add_block(minutes.minutes, series.number, changes.minutes);
        add_block(hours.hours, series.number, changes.hours);
      }
      const auto& points = changes.added;
      auto buckets = roll_up(buckets_of(points), minute_ms);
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
  if (!minutes.minutes.empty() || !minutes.sparse_points.empty()) events.emplace_back(std::move(minutes));
  events.emplace_back(std::move(hours));
  return events;
}

}  // namespace bv::telemetry
