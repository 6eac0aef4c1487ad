#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace bv {

inline constexpr std::string_view lower_hex_digits = "0123456789abcdef", upper_hex_digits = "0123456789ABCDEF";

/// Fills `out` with the lowest digits of `number`, the most significant one first.
constexpr void write_hex(std::span<char> out, std::uint64_t number, std::string_view digits = lower_hex_digits) {
  for (auto i = out.size(); i > 0; --i, number >>= 4U) out[i - 1] = digits[number & 0xfU];
}

/// Appends two digits per byte.
inline void append_hex(std::string& out, std::string_view data, std::string_view digits = lower_hex_digits) {
  const auto added = std::span(out.append(2 * data.size(), '0')).last(2 * data.size());
  for (std::size_t i = 0; i < data.size(); ++i)
    write_hex(added.subspan(2 * i, 2), static_cast<unsigned char>(data[i]), digits);
}

/// The bytes that `text` encodes, if it consists of pairs of lower-case digits.
inline std::optional<std::string> from_lower_hex(std::string_view text) {
  if (text.size() % 2 != 0 || text.find_first_not_of(lower_hex_digits) != std::string_view::npos) return std::nullopt;
  std::string data;
  for (; !text.empty(); text.remove_prefix(2))
    data += static_cast<char>(lower_hex_digits.find(text[0]) << 4U | lower_hex_digits.find(text[1]));
  return data;
}

}  // namespace bv
