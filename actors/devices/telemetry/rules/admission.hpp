#pragma once

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <string_view>
#include <vector>

#include "actors/devices/telemetry/contracts/partition.hpp"

namespace bv::telemetry::partition {

/// A partition's state is written as one record, so its series are limited by their size: each series and each device
/// counts its name and `entry_bytes`.
inline constexpr std::uint64_t series_bytes_max = std::uint64_t{20} << 20, entry_bytes = 64;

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

/// Null if there is none.
const open_series* find_series(const state& current, std::string_view device, std::string_view name);

/// Every open point of the series is earlier.
std::int64_t open_until_ns(const open_series& series);

struct new_series {
  std::vector<numbered_series> series;
  std::uint64_t total_bytes = 0;  ///< of all series of the partition; 0 if none is new
};

/// Numbers the new series of a batch. Errors: `batch_invalid`, and `points_not_admitted` with an admission.
result<new_series> admit(const state& current, const append& cmd, const runtime::context& ctx);

}  // namespace bv::telemetry::partition
