#include "base/base64url.hpp"

#include <array>
#include <cstdint>

namespace bv {
namespace {

constexpr std::string_view base64url_digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
constexpr std::uint8_t not_a_digit = 0xff;
constexpr auto base64url_values = [] {
  std::array<std::uint8_t, 256> values{};
  values.fill(not_a_digit);
  std::uint8_t next = 0;
  for (const char digit : base64url_digits) values[static_cast<unsigned char>(digit)] = next++;
  return values;
}();

}  // namespace

std::string to_base64url(std::string_view data) {
  std::string text;
  text.reserve((data.size() * 4 + 2) / 3);
  std::uint32_t bits = 0;
  int held = 0;
  for (const char c : data) {
    bits = (bits << 8) | static_cast<unsigned char>(c);
    for (held += 8; held >= 6; held -= 6) text.push_back(base64url_digits[(bits >> (held - 6)) & 63]);
  }
  if (held > 0) text.push_back(base64url_digits[(bits << (6 - held)) & 63]);
  return text;
}

bool from_base64url(std::string_view text, std::string& data) {
  data.reserve(data.size() + text.size() * 3 / 4);
  std::uint32_t bits = 0;
  int held = 0;
  for (const char c : text) {
    const auto value = base64url_values[static_cast<unsigned char>(c)];
    if (value == not_a_digit) return false;
    bits = (bits << 6) | value;
    if ((held += 6) >= 8) data.push_back(static_cast<char>(bits >> (held -= 8)));
  }
  return true;
}

}  // namespace bv
