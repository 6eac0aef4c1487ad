#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>

#include "base/time.hpp"
#include "runtime/random.hpp"

namespace bv::connector {

/// Between the eight attempts to deliver an event: 27 hours and 35 minutes in all.
inline constexpr std::array<duration, 7> retry_delays{
    std::chrono::seconds{5}, std::chrono::minutes{5}, std::chrono::minutes{30}, std::chrono::hours{2},
    std::chrono::hours{5},   std::chrono::hours{10},  std::chrono::hours{10}};

/// The delay after one or more failures; nothing after the last attempt. Up to a tenth is added at random, so that
/// events that failed together are not retried together.
inline std::optional<duration> retry_delay(std::uint32_t failures, runtime::random_source& random) {
  if (failures > retry_delays.size()) return std::nullopt;
  const auto delay = retry_delays[failures - 1];
  return delay + duration{random.below(static_cast<std::uint64_t>(delay.count()) / 10)};
}

/// Moves a timer to `other` if that is earlier. Nothing stands for never.
inline void keep_earliest(std::optional<timestamp>& timer, std::optional<timestamp> other) {
  if (other) timer = std::min(*other, timer.value_or(*other));
}

}  // namespace bv::connector
