#pragma once

#include <string_view>

namespace bv {

/// False for the continuation bytes of UTF-8.
constexpr bool starts_character(char byte) { return (static_cast<unsigned char>(byte) & 0xc0U) != 0x80U; }

/// The longest prefix of at most `size_bytes_max` that does not end inside a character.
constexpr std::string_view utf8_prefix(std::string_view text, std::size_t size_bytes_max) {
  auto size = size_bytes_max;
  while (size > 0 && size < text.size() && !starts_character(text[size])) --size;
  return text.substr(0, size);
}

}  // namespace bv
