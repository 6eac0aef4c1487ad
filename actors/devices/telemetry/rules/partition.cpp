// A partition of the series store (docs/adr/0031-series-store.md).
//
//     append ──> open points ── seal ──> blocks and roll-ups
//
// Open points are in the state and in `appended` events, which retention drops within hours. It has the partition sealed
// before it writes the state, so an `appended` event is dropped only after its points are in a block.
#include "actors/devices/telemetry/contracts/partition.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>
#include <map>
#include <set>
#include <tuple>

#include "actors/devices/telemetry/contracts/batch.hpp"
#include "actors/devices/telemetry/contracts/settings.hpp"
#include "actors/devices/telemetry/rules/seal.hpp"
#include "actors/telemetry_aggregates.hpp"

namespace bv::telemetry::partition {
namespace {

using decision = result<std::vector<event>>;

/// With this much open data, the timer seals the partition. The second limit bounds what a query has to search.
constexpr std::uint64_t seal_points = std::uint64_t{1} << 18, seal_bytes = std::uint64_t{4} << 20;
/// With this many times as much, batches are rejected until it has.
constexpr std::uint64_t open_seals_max = 4;
constexpr std::uint32_t series_max = 16'384;
constexpr std::size_t rejection_counts_max = 4096;

bool has_open(const state& current, std::uint64_t seals) {
  return current.open_points >= seals * seal_points || current.open_bytes >= seals * seal_bytes;
}

/// Where `key` is or belongs in a list that is sorted by `member`.
auto position_of(auto& list, auto member, std::string_view key) {
  return std::lower_bound(list.begin(), list.end(), key,
                          [&](const auto& entry, std::string_view wanted) { return entry.*member < wanted; });
}

/// Null if the sorted list has no such entry.
auto* find_sorted(auto& list, auto member, std::string_view key) {
  const auto found = position_of(list, member, key);
  return found != list.end() && (*found).*member == key ? &*found : nullptr;
}

auto position_of_count(auto& counts, const rejected_points& count) {
  return std::ranges::lower_bound(counts, std::tie(count.device, count.code), {},
                                  [](const rejected_points& entry) { return std::tie(entry.device, entry.code); });
}

bool same_reason(const rejected_points& a, const rejected_points& b) {
  return a.device == b.device && a.code == b.code;
}

/// Numbers the new series of a batch, as far as the limits allow.
class series_planner {
 public:
  series_planner(const state& current, std::uint32_t per_device_max)
      : current_(current), per_device_max_(per_device_max) {}

  void see(const series_of_device* known, std::string_view device, std::string_view name) {
    if (known && find_sorted(known->series, &open_series::name, name)) return;
    auto& fresh = fresh_[device];
    if (fresh.contains(name)) return;
    if ((known ? known->series.size() : 0) + fresh.size() < per_device_max_ &&
        current_.series_count + added.size() < series_max) {
      fresh.insert(name);
      added.push_back({std::string(device), std::string(name),
                       current_.last_number + static_cast<std::uint32_t>(added.size()) + 1});
    } else if (const auto [limited, first] = admitted.limited.try_emplace(std::string(device)); first) {
      for (const auto one : fresh) limited->second.emplace(one);
      if (known)
        for (const auto& one : known->series) limited->second.insert(one.name);
    }
  }

  std::vector<numbered_series> added;
  admission admitted;

 private:
  const state& current_;
  const std::uint32_t per_device_max_;
  std::map<std::string_view, std::set<std::string_view>> fresh_;
};

result<std::vector<numbered_series>> admit(const state& current, bytes_view batch, const runtime::context& ctx) {
  series_planner planner(current,
                         settings_from(ctx.known.find(runtime::settings_name, settings_row)).series_per_device_max);
  bool too_old = false;
  std::vector<std::size_t> seen_in;  // by name index: the last section that had the series
  batch_reader in(batch);
  for (std::size_t section = 1; in.next_section(); ++section) {
    const auto* const known = find_sorted(current.devices, &series_of_device::id, in.device());
    seen_in.resize(std::max(seen_in.size(), in.name_count()));
    for (batch_point point; in.next(point);) {
      too_old = too_old || point.at_ms < current.horizons.points_ms;
      if (std::exchange(seen_in[point.name_index], section) != section) planner.see(known, in.device(), point.series);
    }
  }
  if (!in.ok()) return malformed("batch_invalid", "the batch of points cannot be decoded");
  if (!too_old && planner.admitted.limited.empty()) return std::move(planner.added);
  planner.admitted.oldest_ms = current.horizons.points_ms;
  return malformed("points_not_admitted", "some points exceed a series limit or are too old", planner.admitted.text());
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
  BV_ASSIGN(auto added, admit(current, cmd.batch, ctx));
  std::vector<event> events;
  events.emplace_back(appended{cmd.batch, added, new_totals(current, cmd.rejections, ctx.now)});
  if (!added.empty()) events.emplace_back(series_added{std::move(added)});
  return events;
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
  set_totals(current, evt.rejections);
  for (const auto& total : evt.rejections)
    if (current.rejected_since_seal == timestamp{} || total.last_at < current.rejected_since_seal)
      current.rejected_since_seal = total.last_at;
  current.open_bytes += evt.batch.size();
  for (batch_reader in(evt.batch); in.next_section();) {
    auto* const device = find_sorted(current.devices, &series_of_device::id, in.device());
    for (batch_point point; device && in.next(point); ++current.open_points)
      if (auto* const series = find_sorted(device->series, &open_series::name, point.series)) {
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
      series.last_ms = 0;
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
}

// These are for the read model only.
void apply(state&, const points_sealed&) {}
void apply(state&, const minutes_sealed&) {}
void apply(state&, const series_added&) {}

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
