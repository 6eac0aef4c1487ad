#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace bv::common {

/// About 10,000 US dollars as a round sum of another currency, in minor units: what default limits are made
/// of. Known for the currencies of the largest economies.
std::optional<std::int64_t> ten_thousand_dollars_in(std::string_view currency);

}  // namespace bv::common
