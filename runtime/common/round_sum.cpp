#include "runtime/common/round_sum.hpp"

#include <algorithm>
#include <array>

namespace bv::common {
namespace {

struct round_sum {
  std::string_view currency;
  std::int64_t minor;
};

/// By the size of the economies.
constexpr std::array round_sums{
    round_sum{"USD", 10'000'00},  round_sum{"CNY", 70'000'00},      round_sum{"EUR", 10'000'00},
    round_sum{"JPY", 1'500'000},  round_sum{"INR", 900'000'00},     round_sum{"GBP", 8'000'00},
    round_sum{"CAD", 14'000'00},  round_sum{"BRL", 55'000'00},      round_sum{"RUB", 800'000'00},
    round_sum{"KRW", 14'000'000}, round_sum{"AUD", 15'000'00},      round_sum{"MXN", 190'000'00},
    round_sum{"TRY", 400'000'00}, round_sum{"IDR", 160'000'000'00}, round_sum{"SAR", 40'000'00},
    round_sum{"CHF", 9'000'00},   round_sum{"PLN", 40'000'00},      round_sum{"TWD", 300'000'00},
    round_sum{"SEK", 100'000'00}, round_sum{"AED", 40'000'00},
};

}  // namespace

std::optional<std::int64_t> ten_thousand_dollars_in(std::string_view currency) {
  const auto* const found = std::ranges::find(round_sums, currency, &round_sum::currency);
  return found == round_sums.end() ? std::nullopt : std::optional(found->minor);
}

}  // namespace bv::common
