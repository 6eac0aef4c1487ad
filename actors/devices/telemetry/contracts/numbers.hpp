#pragma once

#include <array>
#include <bit>
#include <bitvelocity/toolkit/basics.hpp>
#include <cmath>
#include <cstdint>
#include <optional>

/// Sensors report decimals such as 21.4, whose doubles have irregular bits. The store converts them to integers
/// wherever that is reversible bit for bit.
namespace bv::telemetry {

inline constexpr std::int64_t second_ms = 1000, minute_ms = 60 * second_ms, hour_ms = 60 * minute_ms,
                              day_ms = 24 * hour_ms;
inline constexpr std::int64_t ns_per_ms = 1'000'000;
/// The year 2255. Times up to here fit a timestamp, with room to round them up.
inline constexpr std::int64_t time_ms_max = 9'000'000'000'000;

constexpr std::int64_t to_ms(timestamp moment) { return moment.ns / ns_per_ms; }
constexpr std::int64_t to_ms(duration span) { return span.count() / ns_per_ms; }
constexpr timestamp from_ms(std::int64_t ms) { return {ms * ns_per_ms}; }
/// For `ms` >= 0.
constexpr std::int64_t floor_to(std::int64_t ms, std::int64_t unit) { return ms - ms % unit; }
constexpr std::int64_t ceil_to(std::int64_t ms, std::int64_t unit) { return floor_to(ms + unit - 1, unit); }

constexpr std::uint64_t zigzag(std::int64_t value) {
  return (static_cast<std::uint64_t>(value) << 1) ^ static_cast<std::uint64_t>(value >> 63);
}
constexpr std::int64_t unzigzag(std::uint64_t value) {
  return static_cast<std::int64_t>((value >> 1) ^ (0 - (value & 1)));
}
/// Arithmetic modulo 2^64.
constexpr std::int64_t wrapping_add(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
}
constexpr std::int64_t wrapping_subtract(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) - static_cast<std::uint64_t>(b));
}

/// A scale is a number of decimal places, or `binary_scale`: the integer then holds the bits of the double.
inline constexpr std::array<double, 10> powers_of_ten{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9};
inline constexpr unsigned binary_scale = powers_of_ten.size();

inline double from_integer(std::int64_t integer, unsigned scale) {
  return scale >= binary_scale ? std::bit_cast<double>(integer) : static_cast<double>(integer) / powers_of_ten[scale];
}

/// The nearest integer at a decimal scale, if doubles are precise enough to tell.
inline std::optional<std::int64_t> nearest_integer(double value, unsigned scale) {
  constexpr double magnitude_max = 1e15;
  const double scaled = value * powers_of_ten[scale];
  if (!(std::abs(scaled) < magnitude_max)) return std::nullopt;
  return static_cast<std::int64_t>(scaled + std::copysign(0.5, scaled));
}

/// Empty unless from_integer() gives the same bits again.
inline std::optional<std::int64_t> to_integer(double value, unsigned scale) {
  const auto bits = std::bit_cast<std::int64_t>(value);
  if (scale >= binary_scale) return bits;
  const auto integer = nearest_integer(value, scale);
  return integer && std::bit_cast<std::int64_t>(from_integer(*integer, scale)) == bits ? integer : std::nullopt;
}

}  // namespace bv::telemetry
