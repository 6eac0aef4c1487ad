#include "base/text/base64.hpp"

#include <array>
#include <cstdint>

#include "base/base64url.hpp"

namespace bv {
namespace {

/// Base64 without padding, for one alphabet.
class base64_codec {
 public:
  constexpr explicit base64_codec(std::string_view digits) : digits_(digits) {
    values_.fill(not_a_digit);
    std::uint8_t next = 0;
    for (const char digit : digits) values_[static_cast<unsigned char>(digit)] = next++;
  }

  [[nodiscard]] std::string encode(std::string_view data) const {
    std::string text;
    text.reserve((data.size() + 2) / 3 * 4);
    std::uint32_t bits = 0;
    int held = 0;
    for (const char c : data) {
      bits = (bits << 8) | static_cast<unsigned char>(c);
      for (held += 8; held >= 6; held -= 6) text.push_back(digits_[(bits >> (held - 6)) & 63]);
    }
    if (held > 0) text.push_back(digits_[(bits << (6 - held)) & 63]);
    return text;
  }

  bool decode(std::string_view text, std::string& data) const {
    data.reserve(data.size() + text.size() * 3 / 4);
    std::uint32_t bits = 0;
    int held = 0;
    for (const char c : text) {
      const auto value = values_[static_cast<unsigned char>(c)];
      if (value == not_a_digit) return false;
      bits = (bits << 6) | value;
      held += 6;
      if (held >= 8) data.push_back(static_cast<char>(bits >> (held -= 8)));
    }
    return true;
  }

 private:
  static constexpr std::uint8_t not_a_digit = 0xff;
  std::string_view digits_;
  std::array<std::uint8_t, 256> values_{};
};

constexpr base64_codec standard_base64("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/");
constexpr base64_codec url_base64("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_");

}  // namespace

std::string to_base64url(std::string_view data) { return url_base64.encode(data); }
bool from_base64url(std::string_view text, std::string& data) { return url_base64.decode(text, data); }

std::string to_base64(bytes_view data) {
  auto text = standard_base64.encode(data);
  text.resize((text.size() + 3) / 4 * 4, '=');
  return text;
}

bool from_base64(std::string_view text, bytes& data) {
  data.clear();
  // The comparison checks the padding and that unused bits are zero, so that a value has only one encoding.
  return standard_base64.decode(text.substr(0, text.find('=')), data) && to_base64(data) == text;
}

}  // namespace bv
