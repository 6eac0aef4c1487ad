#pragma once

#include <charconv>
#include <cstdint>
#include <string_view>

#include "runtime/facts.hpp"
#include "runtime/settings.hpp"

namespace bv::runtime {

/// The row of the settings that holds the cluster's feature level, in decimal. A single node has no such row.
inline constexpr std::string_view feature_level_row = "cluster/feature-level";

/// The first feature level after version 0.2.0.
inline constexpr std::uint32_t level_after_0_2 = 6;
/// The first feature level after version 0.3.0.
inline constexpr std::uint32_t level_after_0_3 = 7;

/// Whether some member of the cluster does not support `level` yet. A decision asks before it writes something that
/// such a member could not read or continue.
inline bool cluster_is_below(const facts& known, std::uint32_t level) {
  const auto row = known.find(settings_name, feature_level_row);
  if (!row) return false;
  std::uint32_t current = 0;
  std::from_chars(row->data(), row->data() + row->size(), current);
  return current < level;
}

}  // namespace bv::runtime
