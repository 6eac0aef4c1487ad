#pragma once

#include <bitvelocity/aggregate.hpp>
#include <chrono>
#include <optional>
#include <vector>

#include "actors/devices/telemetry/contracts/partition.hpp"
#include "actors/devices/telemetry/rules/changes.hpp"

namespace bv::telemetry {

/// A partition with sealed data is sealed at least this often, which expires old rows.
inline constexpr duration expiry_interval = std::chrono::days{1};
/// How much longer than their `keep` sealed events stay in the log. A block therefore outlives every row made from it,
/// and every point that could repeat one of its own.
inline constexpr duration log_margin = 2 * expiry_interval;

/// In order of arrival.
std::vector<sample> open_points_of(const partition::open_series& series);

/// The sealed points of a series, as the read model has them now. The arguments must outlive the result.
sealed_series sealed_part_of(const partition::open_series& series, const row_keys& keys, const runtime::context& ctx);

/// The start of the first hour whose points are all still stored.
std::int64_t complete_from_ms(const partition::state& current, const runtime::context& ctx);

struct range_deletion {
  std::uint32_t series = 0;
  exact_range range;
};

/// The events that replace the open points by blocks and roll-ups. Error `overloaded` if they depend on sealed points
/// and the read model, which has those, has not applied the previous seal yet.
result<std::vector<partition::event>> seal_events(const partition::state& current, const runtime::context& ctx,
                                                  std::optional<range_deletion> deletion = {});

}  // namespace bv::telemetry
