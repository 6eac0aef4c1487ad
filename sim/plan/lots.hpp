#pragma once

#include <cstdint>

#include "runtime/random.hpp"
#include "sim/plan/plan.hpp"

/// What those who make people up draw.
namespace bv::sim::lots {

inline bool happens(std::uint32_t percent, runtime::random_source& chance) { return chance.below(100) < percent; }

/// 1 to `most`.
inline std::uint32_t up_to(std::uint32_t most, runtime::random_source& chance) {
  return static_cast<std::uint32_t>(1 + chance.below(most));
}

/// In whole milliseconds: fine enough, and readable.
inline duration time_in(const span& between, runtime::random_source& chance) {
  constexpr std::int64_t grain_ns = 1'000'000;
  const auto steps = static_cast<std::uint64_t>((between.max - between.min).count() / grain_ns);
  return between.min + duration{static_cast<std::int64_t>(chance.below(steps + 1)) * grain_ns};
}

}  // namespace bv::sim::lots
