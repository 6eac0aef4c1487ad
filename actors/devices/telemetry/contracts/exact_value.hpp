#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

/// Every point has a double, which roll-ups and alert rules use. If that is not what was sent, the point also has an
/// exact value: a letter for its kind, followed by text. Otherwise its exact value is empty.
namespace bv::telemetry {

inline constexpr char integer_kind = 'i';       ///< decimal digits; the double is rounded
inline constexpr char numeric_text_kind = 'n';  ///< such as "1.10" or "ON"; the double is its meaning
inline constexpr char text_kind = 't';          ///< the double is 0 and means nothing

template <std::integral Integer>
std::string exact_value_of(Integer value) {
  constexpr Integer lossless_max = Integer{1} << 53;
  const bool is_lossless = value <= lossless_max && std::cmp_greater_equal(value, -std::int64_t{lossless_max});
  return is_lossless ? std::string() : integer_kind + std::to_string(value);
}

inline bool has_number(std::string_view exact) { return !exact.starts_with(text_kind); }

inline std::optional<std::string_view> exact_integer(std::string_view exact) {
  return exact.starts_with(integer_kind) ? std::optional(exact.substr(1)) : std::nullopt;
}

inline std::optional<std::string_view> exact_text(std::string_view exact) {
  return exact.empty() || exact.starts_with(integer_kind) ? std::nullopt : std::optional(exact.substr(1));
}

/// The tag that names the bucket of a series. It is the first tag, and only such a name has backslash escapes.
inline constexpr std::string_view bucket_tag = "_bucket";

}  // namespace bv::telemetry
