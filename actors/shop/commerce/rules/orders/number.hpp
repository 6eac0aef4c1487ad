#pragma once

#include <bitvelocity/toolkit/encoding.hpp>
#include <string>
#include <string_view>

namespace bv::commerce::order {

/// "4821-0937-5526", made of the order's id: no checkout waits for a counter, and nobody learns from it how many orders
/// there are. It is no key: among a million orders two may have the same.
inline std::string number_of(std::string_view order_id) {
  constexpr std::uint64_t twelve_digits = 1'000'000'000'000;
  const auto digits = std::to_string(twelve_digits + hash64(order_id) % twelve_digits);
  return digits.substr(1, 4) + "-" + digits.substr(5, 4) + "-" + digits.substr(9);
}

}  // namespace bv::commerce::order
