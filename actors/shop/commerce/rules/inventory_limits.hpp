#pragma once

#include <cstddef>
#include <cstdint>

namespace bv::commerce {

/// Open reservations and shelf claims of one SKU.
inline constexpr std::size_t reservations_max = 1'000'000;

/// Reservations that one firing of the timer frees at most; it fires again at once for the rest.
inline constexpr std::size_t expiries_per_wake_up_max = 500;

/// Units of one SKU, available and reserved ones together.
inline constexpr std::int64_t stock_max = 1'000'000'000;

}  // namespace bv::commerce
