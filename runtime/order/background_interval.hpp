#pragma once

#include <algorithm>
#include <cstddef>

#include "base/time.hpp"

namespace bv::runtime {

inline constexpr duration background_interval_min = std::chrono::milliseconds{50};

/// The time between a node's closing rounds, and between its feed frames to one peer, while no request waits for them.
/// Both go from every node to every other, so they become rarer with each node that a shard is not stored on. Otherwise
/// they would use the CPU that those nodes add. It is how far a stale query can lag under load.
constexpr duration background_interval_for(std::size_t nodes, std::size_t copies) {
  constexpr std::size_t steps_max = 10;
  return background_interval_min * static_cast<int>(std::min(1 + nodes - std::min(copies, nodes), steps_max));
}

}  // namespace bv::runtime
