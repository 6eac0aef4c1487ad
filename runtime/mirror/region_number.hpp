#pragma once

#include <charconv>
#include <cstdint>
#include <string_view>

#include "runtime/facts.hpp"
#include "runtime/settings.hpp"

namespace bv::runtime {

/// The setting that holds `[region] number`, in decimal.
inline constexpr std::string_view region_number_row = "bv_region_number";

/// 0 if the node has no region.
inline std::uint16_t region_number(const facts& known) {
  std::uint16_t number = 0;
  if (const auto row = known.find(settings_name, region_number_row))
    std::from_chars(row->data(), row->data() + row->size(), number);
  return number;
}

}  // namespace bv::runtime
