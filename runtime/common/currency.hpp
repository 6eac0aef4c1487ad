#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace bv::common {

/// What ISO 4217 lists with a minor unit, units of account as Chile's UF (CLF) among them: so no metals and
/// no test codes.
struct currency {
  std::string_view code;
  std::uint8_t digits;  ///< of its minor unit: 2 for cents, 0 for yen, 3 for Kuwait's fils
};

std::optional<currency> find_currency(std::string_view code);

/// Error: `currency_unknown`, which says how one is written.
result<currency> require_currency(std::string_view code, std::string where = {});

}  // namespace bv::common
