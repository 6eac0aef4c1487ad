#pragma once

#include <string>
#include <string_view>

#include "base/hex.hpp"
#include "base/text/hex_digit.hpp"

namespace bv {

/// As a segment of a path, or a value of a query (RFC 3986). Letters, digits and `plain` are not encoded.
inline void append_percent_encoded(std::string& text, std::string_view value, std::string_view plain = "-._~:@") {
  for (const char c : value) {
    if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || plain.find(c) != plain.npos)
      text += c;
    else
      append_hex(text += '%', {&c, 1}, upper_hex_digits);
  }
}

/// Nothing if a percent sign is not followed by two hexadecimal digits.
inline std::optional<std::string> percent_decoded(std::string_view text) {
  std::string decoded;
  while (!text.empty()) {
    const bool escaped = text.front() == '%';
    if (escaped && (text.size() < 3 || hex_digit(text[1]) < 0 || hex_digit(text[2]) < 0)) return std::nullopt;
    decoded += escaped ? static_cast<char>(hex_digit(text[1]) * 16 + hex_digit(text[2])) : text.front();
    text.remove_prefix(escaped ? 3 : 1);
  }
  return decoded;
}

}  // namespace bv
