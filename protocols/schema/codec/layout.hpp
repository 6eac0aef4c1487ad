// Cap'n Proto's encoding (https://capnproto.org/encoding.html), as far as contracts use it.
//
// Generated code reads and writes this encoding directly: the library's readers and builders take several times as many
// instructions for the small messages of commands and events. Code that works by reflection uses the library.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <tuple>

namespace bv::schema::codec {

static_assert(std::endian::native == std::endian::little);

inline constexpr std::size_t word_size_bytes = 8;
/// Offsets and counts have 29 bits.
inline constexpr std::size_t count_max = (std::size_t{1} << 29) - 1;

/// The sections of a struct.
struct struct_size {
  std::uint16_t data_words = 0, pointers = 0;

  [[nodiscard]] constexpr std::size_t words() const { return std::size_t{data_words} + pointers; }
};

/// The lowest two bits of a pointer.
enum class pointer_kind : std::uint8_t { structure, list, far };

/// Bits 32 to 34 of a list pointer.
enum class element_size : std::uint8_t { none, bit, byte, two_bytes, four_bytes, eight_bytes, pointer, composite };

/// `Number`, here and below, is an integer, a floating-point number, an enum or a timestamp.
template <class Number>
inline constexpr auto element_size_of = static_cast<element_size>(std::bit_width(sizeof(Number)) + 1);

template <class Number>
using bits_of = std::tuple_element_t<std::bit_width(sizeof(Number)) - 1,
                                     std::tuple<std::uint8_t, std::uint16_t, std::uint32_t, std::uint64_t>>;

/// A field is stored as the exclusive or of its value and its default, so that zeros mean the default.
template <class Number>
Number toggle_default(Number value, Number initial) {
  using bits = bits_of<Number>;
  return std::bit_cast<Number>(static_cast<bits>(std::bit_cast<bits>(value) ^ std::bit_cast<bits>(initial)));
}

}  // namespace bv::schema::codec
