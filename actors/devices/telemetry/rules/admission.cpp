#include "actors/devices/telemetry/rules/admission.hpp"

#include <bitvelocity/toolkit/rules.hpp>
#include <map>
#include <set>
#include <unordered_map>

#include "actors/devices/telemetry/contracts/batch.hpp"
#include "actors/devices/telemetry/contracts/settings.hpp"
#include "actors/devices/telemetry/rules/seal.hpp"

namespace bv::telemetry::partition {
namespace {

/// A device and a name.
using series_key = std::pair<std::string_view, std::string_view>;

std::uint64_t series_bytes_of(const state& current) {
  if (current.series_bytes > 0) return current.series_bytes;
  std::uint64_t total = 0;
  for (const auto& device : current.devices) {
    total += entry_bytes + device.id.size();
    for (const auto& series : device.series) total += entry_bytes + series.name.size();
  }
  return total;
}

/// Numbers the new series of a batch, as far as the limits allow.
class series_planner {
 public:
  series_planner(const state& current, std::uint32_t per_device_max)
      : current_(current), per_device_max_(per_device_max) {}

  void add(const series_of_device* known, std::string_view device, std::string_view name) {
    auto& fresh = fresh_[device];
    if (fresh.contains(name)) return;
    if (!total_bytes_) total_bytes_ = series_bytes_of(current_);
    const auto count = (known ? known->series.size() : 0) + fresh.size();
    const auto total_bytes = *total_bytes_ + entry_bytes + name.size() + (count == 0 ? entry_bytes + device.size() : 0);
    if (count >= per_device_max_ || total_bytes > series_bytes_max) return void(limited_.insert(device));
    total_bytes_ = added.total_bytes = total_bytes;
    fresh.insert(name);
    added.series.push_back({std::string(device), std::string(name),
                            current_.last_number + static_cast<std::uint32_t>(added.series.size()) + 1});
  }

  /// As admission::limited.
  [[nodiscard]] decltype(admission::limited) limited_devices(bytes_view batch) const {
    decltype(admission::limited) limited;
    for (batch_reader in(batch); !limited_.empty() && in.next_section();) {
      if (!limited_.contains(in.device())) continue;
      auto& names = limited[std::string(in.device())];
      for (batch_point point; in.next(point);)
        if (fresh_.at(in.device()).contains(point.series) || find_series(current_, in.device(), point.series))
          names.emplace(point.series);
    }
    return limited;
  }

  new_series added;

 private:
  const state& current_;
  const std::uint32_t per_device_max_;
  std::optional<std::uint64_t> total_bytes_;
  std::map<std::string_view, std::set<std::string_view>> fresh_;
  std::set<std::string_view> limited_;
};

/// The stored points that have the time of one of `points`, which are normalized. While the read model lags behind a
/// seal, some are missing; a write does not wait for it.
result<std::vector<sample>> stored_at_times_of(const std::vector<sample>& points, const open_series& series,
                                               const runtime::context& ctx) {
  const row_keys keys(ctx.self);
  BV_ASSIGN(auto stored, sealed_part_of(series, keys, ctx).at_times_of(points));
  if (points.front().at_ns() < open_until_ns(series))
    for (auto& point : open_points_of(series))
      if (find_point(points, point.at_ns())) stored.push_back(std::move(point));
  normalize(stored);
  return stored;
}

/// As admission::conflicts. Only the series in `unordered` can have any.
result<std::vector<std::size_t>> find_conflicts(const state& current, bytes_view batch,
                                                const std::set<series_key>& unordered, const runtime::context& ctx) {
  std::map<series_key, std::vector<std::pair<std::size_t, sample>>> arrivals;
  std::size_t position = 0;
  for (batch_reader in(batch); !unordered.empty() && in.next_section();)
    for (batch_point point; in.next(point); ++position)
      if (const series_key key{in.device(), point.series}; unordered.contains(key))
        arrivals[key].emplace_back(position, sample_of(point.at_ms, point.value, point.details));
  std::vector<std::size_t> conflicts;
  for (const auto& [key, arrived] : arrivals) {
    std::vector<sample> times, stored;
    for (const auto& entry : arrived) times.push_back(entry.second);
    normalize(times);
    if (const auto* const series = find_series(current, key.first, key.second)) {
      BV_ASSIGN(stored, stored_at_times_of(times, *series, ctx));
    }
    std::map<std::int64_t, const sample*> winners;
    for (const auto& point : stored) winners.emplace(point.at_ns(), &point);
    for (const auto& [at, point] : arrived) {
      auto& winner = winners[point.at_ns()];
      if (!winner || point.replaces) winner = &point;
      if (!point.has_value_of(*winner)) conflicts.push_back(at);
    }
  }
  std::ranges::sort(conflicts);
  return conflicts;
}

}  // namespace

const open_series* find_series(const state& current, std::string_view device, std::string_view name) {
  const auto* const known = find_sorted(current.devices, &series_of_device::id, device);
  return known ? find_sorted(known->series, &open_series::name, name) : nullptr;
}

std::int64_t open_until_ns(const open_series& series) {
  auto until_ns = series.open_until_ns;
  if (until_ns == 0 && !series.points.empty())
    for (const auto& point : open_points_of(series)) until_ns = std::max(until_ns, point.at_ns() + 1);
  return until_ns;
}

result<new_series> admit(const state& current, const append& cmd, const runtime::context& ctx) {
  series_planner planner(current,
                         settings_from(ctx.known.find(runtime::settings_name, settings_row)).series_per_device_max);
  // A point from this time on repeats no other. All new series share one, which at worst causes a needless search.
  std::unordered_map<const open_series*, std::int64_t> free_from_ns;
  struct seen_name {
    std::size_t section = 0;  ///< the last one that had the series
    std::int64_t* free_from_ns = nullptr;
  };
  std::vector<seen_name> seen;     // by name index
  std::set<series_key> unordered;  // the series with an earlier point that does not replace
  bool too_old = false;
  batch_reader in(cmd.batch);
  for (std::size_t section = 1; in.next_section(); ++section) {
    const auto* const device = find_sorted(current.devices, &series_of_device::id, in.device());
    seen.resize(std::max(seen.size(), in.name_count()));
    for (batch_point point; in.next(point);) {
      too_old = too_old || point.at_ms < current.horizons.points_ms;
      auto& name = seen[point.name_index];
      if (std::exchange(name.section, section) != section) {
        const auto* const series = device ? find_sorted(device->series, &open_series::name, point.series) : nullptr;
        if (!series) planner.add(device, in.device(), point.series);
        const auto stored_ns = series ? std::max(open_until_ns(*series), from_ms(series->sealed_until_ms).ns) : 0;
        name.free_from_ns = &free_from_ns.try_emplace(series, stored_ns).first->second;
      }
      if (point.at_ns() >= *name.free_from_ns)
        *name.free_from_ns = point.at_ns() + 1;
      else if (cmd.reports_conflicts && !point.details.replaces)
        unordered.emplace(in.device(), point.series);
    }
  }
  if (!in.ok()) return malformed("batch_invalid", "the batch of points cannot be decoded");
  admission admitted{current.horizons.points_ms, planner.limited_devices(cmd.batch), {}};
  BV_ASSIGN(admitted.conflicts, find_conflicts(current, cmd.batch, unordered, ctx));
  if (!too_old && admitted.limited.empty() && admitted.conflicts.empty()) return std::move(planner.added);
  return malformed("points_not_admitted", "some points exceed a series limit, are too old or conflict with stored ones",
                   admitted.text());
}

}  // namespace bv::telemetry::partition
