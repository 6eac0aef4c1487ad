#include "actors/devices/telemetry/rules/changes.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <set>

namespace bv::telemetry {
namespace {

/// Visits the sealed blocks of a tier in the windows that contain these hours. Each row is read once.
result<void> for_each_block_in(const std::set<std::int64_t>& hours_ms, const tier& kind, const sealed_series& sealed,
                               const std::function<void(std::vector<sample>&)>& visit) {
  std::int64_t previous = -1;
  for (const auto start_ms : hours_ms) {
    const auto window = start_ms / kind.window_ms;
    if (start_ms >= sealed.until_ms || std::exchange(previous, window) == window) continue;
    BV_ASSIGN(const auto row, sealed.find_row(sealed.keys.blocks(kind, sealed.number, window)));
    if (row) BV_TRY(for_each_block<sample>(*row, visit));
  }
  return {};
}

/// Only the hours in which a range begins or ends can have points that stay.
result<void> restore_roll_ups(series_changes& changes, const sealed_series& sealed) {
  std::set<std::int64_t> hours_ms;
  for (const auto& range : changes.erased.ranges)
    for (const auto end_ns : {range.from_ns, range.until_ns})
      if (end_ns % (hour_ms * ns_per_ms) != 0) hours_ms.insert(floor_to(end_ns / ns_per_ms, hour_ms));
  for (const auto& kind : point_tiers)
    BV_TRY(for_each_block_in(hours_ms, kind, sealed, [&](std::vector<sample>& points) {
      changes.erased.remove_from(points, kind);
      for (auto minute : roll_up(buckets_of(points), minute_ms)) {
        if (!hours_ms.contains(floor_to(minute.at_ms, hour_ms))) continue;
        // Sparse points have no minute roll-ups.
        if (kind.index == dense_tier.index &&
            changes.erased.overlaps({from_ms(minute.at_ms).ns, from_ms(minute.at_ms + minute_ms).ns}))
          changes.minutes.push_back(minute);
        changes.hours.push_back(minute);
      }
    }));
  normalize(changes.minutes);
  changes.hours = roll_up(std::move(changes.hours), hour_ms);
  return {};
}

}  // namespace

bool erased_times::overlaps(exact_range other) const {
  const auto next = std::ranges::upper_bound(ranges, other.from_ns, {}, &exact_range::until_ns);
  return next != ranges.end() && next->from_ns < other.until_ns;
}

void erased_times::remove_from(std::vector<sample>& points, const tier&) const {
  if (ranges.empty()) return;
  std::erase_if(points, [&](const sample& point) { return overlaps({point.at_ns(), point.at_ns() + 1}); });
}

void erased_times::remove_from(std::vector<bucket>& roll_ups, const tier& kind) const {
  if (ranges.empty()) return;
  std::erase_if(roll_ups, [&](const bucket& part) {
    return overlaps({from_ms(part.at_ms).ns, from_ms(part.at_ms + kind.entry_ms).ns});
  });
}

bytes erased_times::encoded() const {
  bytes out;
  std::int64_t previous_ns = 0;
  for (const auto& range : ranges)
    for (const auto end_ns : {range.from_ns, range.until_ns})
      storage::put_varint(out, static_cast<std::uint64_t>(end_ns - std::exchange(previous_ns, end_ns)));
  return out;
}

erased_times erased_times::from(bytes_view encoded) {
  erased_times erased;
  std::int64_t at_ns = 0;
  for (storage::decoder in(encoded); in.ok && !in.rest.empty();) {
    auto& range = erased.ranges.emplace_back();
    range.from_ns = at_ns += static_cast<std::int64_t>(in.varint());
    range.until_ns = at_ns += static_cast<std::int64_t>(in.varint());
  }
  return erased;
}

const sample* find_point(const std::vector<sample>& points, std::int64_t at_ns) {
  const auto found = std::ranges::lower_bound(points, at_ns, {}, &sample::at_ns);
  return found != points.end() && found->at_ns() == at_ns ? &*found : nullptr;
}

result<std::vector<sample>> sealed_series::at_times_of(const std::vector<sample>& points) const {
  std::set<std::int64_t> hours_ms;
  for (const auto& point : points)
    if (point.at_ms < until_ms) hours_ms.insert(hours_ms.end(), floor_to(point.at_ms, hour_ms));
  std::vector<sample> found;
  for (const auto& kind : point_tiers)
    BV_TRY(for_each_block_in(hours_ms, kind, *this, [&](std::vector<sample>& block) {
      if (block.back().at_ms < points.front().at_ms) return;
      for (auto& point : block)
        if (find_point(points, point.at_ns())) found.push_back(std::move(point));
    }));
  normalize(found);
  return found;
}

result<series_changes> plan_changes(std::vector<sample> points, std::optional<exact_range> deleted,
                                    const sealed_series& sealed) {
  series_changes changes;
  auto& ranges = changes.erased.ranges;
  if (deleted && !mutated("deletion-keeps-open-points"))
    std::erase_if(points, [&](const sample& point) { return deleted->contains(point.at_ns()); });
  BV_ASSIGN(const auto stored, sealed.at_times_of(points));
  for (auto& point : points) {
    if (const auto* const earlier = find_point(stored, point.at_ns())) {
      if (!point.replaces || point.has_value_of(*earlier)) continue;
      ranges.push_back({point.at_ns(), point.at_ns() + 1});
    }
    changes.added.push_back(std::move(point));
  }
  if (deleted) ranges.insert(std::ranges::lower_bound(ranges, deleted->from_ns, {}, &exact_range::from_ns), *deleted);
  if (!ranges.empty() && !mutated("erased-roll-up-not-restored")) BV_TRY(restore_roll_ups(changes, sealed));
  return changes;
}

}  // namespace bv::telemetry
