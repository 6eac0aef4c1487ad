// A partition of the series store (docs/adr/0031-series-store.md).
//
//     append ──> open points ── seal ──> blocks and roll-ups
//
// Open points are in the state and in `appended` events, which retention drops within hours. It has the partition sealed
// before it writes the state, so an `appended` event is dropped only after its points are in a block.
#include "actors/devices/telemetry/contracts/partition.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>
#include <tuple>

#include "actors/devices/telemetry/contracts/batch.hpp"
#include "actors/devices/telemetry/rules/admission.hpp"
#include "actors/devices/telemetry/rules/seal.hpp"
#include "actors/telemetry_aggregates.hpp"

namespace bv::telemetry::partition {
namespace {

using decision = result<std::vector<event>>;

/// With this much open data, the timer seals the partition. The second limit bounds what a query has to search.
constexpr std::uint64_t seal_points = std::uint64_t{1} << 18, seal_bytes = std::uint64_t{4} << 20;
/// With this many times as much, batches are rejected until it has.
constexpr std::uint64_t open_seals_max = 4;
constexpr std::size_t rejection_counts_max = 4096;

bool has_open(const state& current, std::uint64_t seals) {
  return current.open_points >= seals * seal_points || current.open_bytes >= seals * seal_bytes;
}

auto position_of_count(auto& counts, const rejected_points& count) {
  return std::ranges::lower_bound(counts, std::tie(count.device, count.code), {},
                                  [](const rejected_points& entry) { return std::tie(entry.device, entry.code); });
}

bool same_reason(const rejected_points& a, const rejected_points& b) {
  return a.device == b.device && a.code == b.code;
}

/// The totals after adding `counts`. A new reason is not counted once the partition has `rejection_counts_max`.
std::vector<rejected_points> new_totals(const state& current, const std::vector<rejected_points>& counts,
                                        timestamp now) {
  std::vector<rejected_points> totals;
  auto stored = current.rejections.size();
  for (auto count : counts) {
    count.last_at = now;
    const auto earlier = position_of_count(totals, count);
    const auto before = position_of_count(current.rejections, count);
    if (earlier != totals.end() && same_reason(*earlier, count)) {
      count.count += earlier->count;
      *earlier = std::move(count);
    } else if (before != current.rejections.end() && same_reason(*before, count)) {
      count.count += before->count;
      totals.insert(earlier, std::move(count));
    } else if (stored++ < rejection_counts_max) {
      totals.insert(earlier, std::move(count));
    }
  }
  return totals;
}

decision on(const state& current, const append& cmd, const runtime::context& ctx) {
  if (ctx.version == 0) BV_TRY(common::require_no_nodes_of_0_2(ctx));
  if (has_open(current, open_seals_max))
    return failure({error_kind::overloaded, "overloaded", "the series store is catching up; retry shortly", {}, 100});
  BV_ASSIGN(auto added, admit(current, cmd, ctx));
  std::vector<event> events;
  events.emplace_back(
      appended{cmd.batch, added.series, new_totals(current, cmd.rejections, ctx.now), added.total_bytes});
  if (!added.series.empty()) events.emplace_back(series_added{std::move(added.series)});
  return events;
}

decision on(const state& current, const append_detailed& cmd, const runtime::context& ctx) {
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  if (!common::require_feature_level(ctx, runtime::level_after_0_3))
    return malformed("details_unsupported", "a member of the cluster cannot read the details of points");
  return on(current, cmd.append, ctx);
}

std::optional<timestamp> next_expiry(const state& current) {
  if (current.sealed_until_ms <= current.horizons.hours_ms && current.rejections.empty()) return std::nullopt;
  return current.seals == 0 ? std::nullopt : std::optional(current.sealed_at + expiry_interval);
}

decision on(const state& current, const seal&, const runtime::context& ctx) {
  const auto expiry = next_expiry(current);
  const bool has_changes = current.open_bytes > 0 || current.rejected_since_seal != timestamp{};
  return has_changes || (expiry && *expiry <= ctx.now) ? seal_events(current, ctx) : decision{};
}

// Open batches refer to series by name, so they are sealed before a name can get another number.
decision on(const state& current, const forget& cmd, const runtime::context& ctx) {
  series_removed removed;
  if (const auto* const device = find_sorted(current.devices, &series_of_device::id, cmd.device))
    for (const auto& series : device->series)
      if (!cmd.series || *cmd.series == series.name) removed.series.push_back({cmd.device, series.name, series.number});
  std::vector<rejected_points> cleared;
  for (const auto& total : current.rejections)
    if (!cmd.series && total.device == cmd.device)
      cleared.push_back({.device = total.device, .code = total.code, .count = 0});
  if (removed.series.empty() && cleared.empty())
    return unknown("series_unknown", "the device " + cmd.device + " has no " + (cmd.series ? "such series" : "series"));
  BV_ASSIGN(auto events, seal_events(current, ctx));
  std::ranges::move(cleared, std::back_inserter(std::get<hours_sealed>(events.back()).rejections));
  events.emplace_back(std::move(removed));
  return events;
}

decision on(const state& current, const delete_range& cmd, const runtime::context& ctx) {
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  const auto* const series = find_series(current, cmd.device, cmd.series);
  if (!series) return unknown("series_unknown", "the device " + cmd.device + " has no such series");
  const auto within_limits = [](timestamp time) {
    return std::clamp<std::int64_t>(time.ns, 0, from_ms(time_ms_max).ns);
  };
  const exact_range range{within_limits(cmd.from), within_limits(cmd.until)};
  if (range.from_ns >= range.until_ns) return {};
  const auto complete_from = from_ms(complete_from_ms(current, ctx));
  for (const auto end_ns : {range.from_ns, range.until_ns})
    if (end_ns < complete_from.ns && end_ns % (hour_ms * ns_per_ms) != 0)
      return malformed("range_not_aligned", "before " + to_rfc3339(complete_from) +
                                                " only roll-ups remain, so from and until must be whole hours in UTC");
  BV_ASSIGN(auto events, seal_events(current, ctx, range_deletion{series->number, range}));
  events.emplace_back(range_deleted{cmd.device, cmd.series, {range.from_ns}, {range.until_ns}});
  return events;
}

void set_totals(state& current, const std::vector<rejected_points>& totals) {
  for (const auto& total : totals) {
    auto at = position_of_count(current.rejections, total);
    if (at != current.rejections.end() && same_reason(*at, total)) at = current.rejections.erase(at);
    if (total.count > 0) current.rejections.insert(at, total);
  }
}

void add_series(state& current, const numbered_series& series) {
  auto device = position_of(current.devices, &series_of_device::id, series.device);
  if (device == current.devices.end() || device->id != series.device)
    device = current.devices.insert(device, {.id = series.device});
  device->series.insert(position_of(device->series, &open_series::name, series.name),
                        {.name = series.name, .number = series.number});
  current.last_number = series.number;
  ++current.series_count;
}

void apply(state& current, const appended& evt) {
  for (const auto& series : evt.added) add_series(current, series);
  if (!evt.added.empty()) current.series_bytes = evt.series_bytes;
  set_totals(current, evt.rejections);
  for (const auto& total : evt.rejections)
    if (current.rejected_since_seal == timestamp{} || total.last_at < current.rejected_since_seal)
      current.rejected_since_seal = total.last_at;
  current.open_bytes += evt.batch.size();
  for (batch_reader in(evt.batch); in.next_section();) {
    auto* const device = find_sorted(current.devices, &series_of_device::id, in.device());
    for (batch_point point; device && in.next(point); ++current.open_points)
      if (auto* const series = find_sorted(device->series, &open_series::name, point.series)) {
        series->open_until_ns = std::max(open_until_ns(*series), point.at_ns() + 1);
        storage::put_varint(series->points, zigzag(point.at_ms - std::exchange(series->last_ms, point.at_ms)));
        series->points.append(point.encoded_value);
      }
  }
}

void apply(state& current, const hours_sealed& evt) {
  for (auto& device : current.devices)
    for (auto& series : device.series) {
      for (const auto& point : open_points_of(series))
        series.sealed_until_ms = std::max(series.sealed_until_ms, point.at_ms + 1);
      current.sealed_until_ms = std::max(current.sealed_until_ms, series.sealed_until_ms);
      bytes().swap(series.points);
      series.last_ms = series.open_until_ns = 0;
    }
  set_totals(current, evt.rejections);
  current.open_points = current.open_bytes = 0;
  current.rejected_since_seal = {};
  current.seals = evt.number;
  current.sealed_at = evt.at;
  current.horizons = evt.horizons;
}

void apply(state& current, const series_removed& evt) {
  for (const auto& removed : evt.series)
    if (auto* const device = find_sorted(current.devices, &series_of_device::id, removed.device))
      current.series_count -= static_cast<std::uint32_t>(
          std::erase_if(device->series, [&](const open_series& series) { return series.number == removed.number; }));
  std::erase_if(current.devices, [](const series_of_device& device) { return device.series.empty(); });
  current.series_bytes = 0;
}

// These are for the read model and other readers only.
void apply(state&, const points_sealed&) {}
void apply(state&, const minutes_sealed&) {}
void apply(state&, const series_added&) {}
void apply(state&, const range_deleted&) {}

}  // namespace

result<std::vector<event>> decide(const state& current, const command& cmd, const runtime::context& ctx) {
  return std::visit([&](const auto& one) { return on(current, one, ctx); }, cmd);
}

void evolve(state& current, const event& evt) {
  std::visit([&](const auto& one) { apply(current, one); }, evt);
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& current) {
  const auto at = has_open(current, 1) ? std::optional(timestamp{}) : next_expiry(current);
  if (!at) return std::nullopt;
  return runtime::wake_up_at<command>{*at, seal{}};
}

}  // namespace bv::telemetry::partition

std::unique_ptr<bv::runtime::aggregate_type> bv::telemetry::make_partition() {
  return std::make_unique<runtime::typed_aggregate<partition::contract>>();
}
