#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "actors/devices/telemetry/rules/rows.hpp"

/// Corrections and deletions both erase times from the sealed data of a series: the points at those times, and the
/// roll-ups of every minute and hour that contains one. The roll-ups of the other points in those minutes and hours are
/// then added again. A correction erases one nanosecond, and its value is added like any late point. The size of a
/// seal therefore depends on the number of corrections, and not on how many points their hours have.
namespace bv::telemetry {

/// [from, until) in nanoseconds since 1970.
struct exact_range {
  std::int64_t from_ns = 0, until_ns = 0;
  [[nodiscard]] bool contains(std::int64_t at_ns) const { return at_ns >= from_ns && at_ns < until_ns; }
};

struct erased_times {
  std::vector<exact_range> ranges;  ///< sorted and disjoint

  [[nodiscard]] bool overlaps(exact_range other) const;
  void remove_from(std::vector<sample>& points, const tier& kind) const;
  void remove_from(std::vector<bucket>& roll_ups, const tier& kind) const;

  [[nodiscard]] bytes encoded() const;
  static erased_times from(bytes_view encoded);
};

/// The sealed points of one series.
struct sealed_series {
  const row_keys& keys;
  std::uint32_t number = 0;
  std::int64_t until_ms = 0;  ///< all are earlier
  std::function<result<std::optional<bytes>>(bytes_view key)> find_row;

  /// Those that have the time of one of `points`. Both lists are normalized.
  [[nodiscard]] result<std::vector<sample>> at_times_of(const std::vector<sample>& points) const;
};

/// The point of a normalized list that has this time; null if there is none.
const sample* find_point(const std::vector<sample>& points, std::int64_t at_ns);

struct series_changes {
  std::vector<sample> added = {};  ///< none has the time of a sealed point that stays
  erased_times erased = {};
  std::vector<bucket> minutes = {}, hours = {};  ///< of the sealed points that stay in erased roll-ups
};

/// Compares normalized open points with the sealed ones. `deleted` applies to both.
result<series_changes> plan_changes(std::vector<sample> points, std::optional<exact_range> deleted,
                                    const sealed_series& sealed);

}  // namespace bv::telemetry
