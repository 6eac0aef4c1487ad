// States, provinces and other subdivisions of countries, from ISO 3166-2. Countries are codes in capitals.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace bv::commerce {

struct iso_region {
  std::string_view country;
  std::string_view code;    ///< without the country: "CA"
  std::string_view parent;  ///< the code of the region that contains it, or empty
  std::string_view names;   ///< separated by '|'

  [[nodiscard]] std::string_view name() const { return names.substr(0, names.find('|')); }
};

/// Sorted by code. The views are valid as long as the program runs.
std::span<const iso_region> regions_of(std::string_view country);

/// Accepts "CA", "US-CA" and "California", ignoring case, accents and punctuation. Null if the spelling is unknown or
/// ambiguous. If a region has the name of one of its parts, the name stands for the part.
const iso_region* find_region(std::string_view country, std::string_view typed);

/// The code of the region, or as_code() of a spelling that find_region() does not know.
std::string region_code(std::string_view country, std::string_view typed);

/// Whether `inner` is a smaller region within `outer`. Both are codes.
bool is_part_of(std::string_view country, std::string_view inner, std::string_view outer);

/// The end of an error message: how to write a region of this country.
std::string region_hint(std::string_view country);

/// Generated at build time. Each text has the regions of one country, one per line, with tabs between their members.
std::span<const char* const> iso_region_rows();

}  // namespace bv::commerce
