#include "base/base64url.hpp"

#include <cstdint>

namespace bv {
namespace {

constexpr std::string_view base64url_digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

}  // namespace

std::string to_base64url(std::string_view data) {
  std::string text;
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
  std::uint32_t bits = 0;
  int held = 0;
  for (const char c : text) {
    const auto value = base64url_digits.find(c);
    if (value == base64url_digits.npos) return false;
    bits = (bits << 6) | static_cast<std::uint32_t>(value);
    if ((held += 6) >= 8) data.push_back(static_cast<char>(bits >> (held -= 8)));
  }
  return true;
}

}  // namespace bv
