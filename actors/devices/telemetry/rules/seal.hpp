#pragma once

#include <bitvelocity/aggregate.hpp>
#include <chrono>
#include <vector>

#include "actors/devices/telemetry/contracts/partition.hpp"
#include "actors/devices/telemetry/rules/blocks.hpp"

namespace bv::telemetry {

/// A partition with sealed data is sealed at least this often, which expires old rows.
inline constexpr duration expiry_interval = std::chrono::days{1};
/// How much longer than their `keep` sealed events stay in the log. A block therefore outlives every row made from it,
/// and every point that could repeat one of its own.
inline constexpr duration log_margin = 2 * expiry_interval;

/// In order of arrival.
std::vector<sample> open_points_of(const partition::open_series& series);

/// The events that replace the open points by blocks and roll-ups. Error `overloaded` if there are late points and the
/// read model, which knows whether they are repeated, has not applied the previous seal yet.
result<std::vector<partition::event>> seal_events(const partition::state& current, const runtime::context& ctx);

}  // namespace bv::telemetry
