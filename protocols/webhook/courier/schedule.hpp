#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>

#include "actors/runtime/random.hpp"
#include "base/time.hpp"

namespace bv::webhook {

/// Between the eight tries of an event: 27 hours and 35 minutes in all.
inline constexpr std::array<duration, 7> pauses{
    std::chrono::seconds{5}, std::chrono::minutes{5}, std::chrono::minutes{30}, std::chrono::hours{2},
    std::chrono::hours{5},   std::chrono::hours{10},  std::chrono::hours{10}};

/// After so many failures, one at least; nothing: it is given up. Up to a tenth is added by chance, so that what has failed
/// together does not come back together.
inline std::optional<duration> pause_after(std::uint32_t failures, runtime::random_source& chance) {
  if (failures > pauses.size()) return std::nullopt;
  const auto least = pauses[failures - 1];
  return least + duration{chance.below(static_cast<std::uint64_t>(least.count()) / 10)};
}

/// What of a receiver's Retry-After counts.
inline duration granted(duration wanted) { return std::min(wanted, pauses.back()); }

}  // namespace bv::webhook
