#pragma once

#include <array>
#include <string_view>
#include <utility>

namespace bv::common {

/// An IANA name to show in the error for an unknown zone: the one that an abbreviation usually means, or an example.
inline std::string_view suggested_zone(std::string_view unknown) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 8> usual{{{"AET", "Australia/Sydney"},
                                                                                {"AST", "America/Halifax"},
                                                                                {"BST", "Europe/London"},
                                                                                {"CST", "America/Chicago"},
                                                                                {"EAT", "Africa/Nairobi"},
                                                                                {"IST", "Asia/Kolkata"},
                                                                                {"JST", "Asia/Tokyo"},
                                                                                {"PST", "America/Los_Angeles"}}};
  for (const auto& [abbreviation, zone] : usual)
    if (abbreviation == unknown) return zone;
  return "Europe/Berlin";
}

}  // namespace bv::common
