#pragma once

#include <algorithm>
#include <cstdint>

#include "base/time.hpp"

namespace bv {

/// Delays that double from `first` up to `longest`. The caller keeps the previous delay or the number of failures.
struct backoff {
  duration first, longest;

  /// The delay that follows `previous`, which is zero at the first failure.
  [[nodiscard]] constexpr duration next(duration previous) const {
    return previous > longest / 2 ? longest : std::min(std::max(2 * previous, first), longest);
  }
  /// The delay after `failures` consecutive failures, counted from 1.
  [[nodiscard]] constexpr duration after(std::uint64_t failures) const {
    auto delay = next({});
    for (; failures > 1 && next(delay) > delay; --failures) delay = next(delay);
    return delay;
  }
};

/// Between half of `delay` and all of it, so that callers that failed together do not retry together. Only the low 16
/// bits of `random` count. Code that the simulator runs must take it from its `random_source`.
constexpr duration jittered(duration delay, std::uint64_t random) {
  constexpr std::int64_t steps = 65'536;
  return delay - delay / 2 / steps * static_cast<std::int64_t>(random % steps);
}

}  // namespace bv
