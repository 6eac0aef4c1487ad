#pragma once

#include <cstddef>

/// The parsers' limits. docs/reference/telemetry-formats.md states them.
namespace bv::telemetry {

inline constexpr std::size_t payload_size_bytes_max = std::size_t{16} << 20;
inline constexpr std::size_t device_id_size_bytes_max = 100;
inline constexpr std::size_t series_name_size_bytes_max = 1024;
inline constexpr std::size_t text_size_bytes_max = 4096;
/// Per line of line protocol, including `device`.
inline constexpr std::size_t line_tags_max = 64;
/// How much of a device's input a message quotes.
inline constexpr std::size_t excerpt_size_bytes_max = 48;
inline constexpr std::size_t profiles_max = 64;

}  // namespace bv::telemetry
