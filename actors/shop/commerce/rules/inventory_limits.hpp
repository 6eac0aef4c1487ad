#pragma once

#include <bitvelocity/aggregate.hpp>
#include <cstddef>
#include <cstdint>

#include "actors/shop/commerce/contracts/inventory.hpp"

namespace bv::commerce {

/// Open reservations and shelf claims of one SKU.
inline constexpr std::size_t reservations_max = 1'000'000;

/// Reservations that one firing of the timer frees at most; it fires again at once for the rest.
inline constexpr std::size_t expiries_per_wake_up_max = 500;

/// Units of one SKU, available and reserved ones together.
inline constexpr std::int64_t stock_max = 1'000'000'000;

}  // namespace bv::commerce

namespace bv::commerce::inventory {

inline result<void> check_room(const state& now, std::int64_t more) {
  if (now.available + now.reserved + more <= stock_max) return {};
  return runtime::for_now(
      rejected("stock_above_maximum", "the stock of a SKU is at most " + std::to_string(stock_max) + " units"));
}

}  // namespace bv::commerce::inventory
