// Repairs text from user code or other programs, for formats that accept only UTF-8.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/schema/validation.hpp"

namespace bv::schema {

inline constexpr std::string_view replacement_character = "\xef\xbf\xbd";  // U+FFFD

/// The UTF-8 character that `text` starts with, or an empty view if it starts with none.
inline std::string_view leading_character(std::string_view text) {
  const unsigned lead = text.empty() ? 0 : static_cast<unsigned char>(text[0]);
  if (lead < 0x80) return text.substr(0, 1);
  const auto character = text.substr(0, lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2);
  return is_utf8(character) ? character : std::string_view();
}

/// `text` with `replacement` in place of each byte that is not part of a UTF-8 character.
inline std::string valid_text(std::string_view text, std::string_view replacement = "?") {
  std::string valid;
  while (!text.empty()) {
    const auto character = leading_character(text);
    valid += character.empty() ? replacement : character;
    text.remove_prefix(character.empty() ? 1 : character.size());
  }
  return valid;
}

/// As many whole characters of `valid_text(text)` as fit into `size_bytes_max`.
inline std::string valid_prefix(std::string_view text, std::size_t size_bytes_max) {
  std::size_t size = 0;
  while (size < text.size()) {
    const auto character = leading_character(text.substr(size));
    const auto end = size + (character.empty() ? 1 : character.size());
    if (end > size_bytes_max) break;
    size = end;
  }
  return valid_text(text.substr(0, size));
}

}  // namespace bv::schema
