// Emoji sequences as in Unicode Technical Standard 51. The ranges are approximate, and include future emoji.

#include "actors/chat/rules/emoji.hpp"

#include <algorithm>
#include <bit>
#include <initializer_list>
#include <string_view>

namespace bv::chat {
namespace {

struct code_range {
  char32_t first, last;
  [[nodiscard]] constexpr bool contains(char32_t code) const { return first <= code && code <= last; }
};

constexpr char32_t joiner = 0x200D, keycap = 0x20E3;
constexpr code_range flag_letters{0x1F1E6, 0x1F1FF}, skin_tones{0x1F3FB, 0x1F3FF}, tags{0xE0020, 0xE007F};

bool is_pictograph(char32_t code) {
  constexpr std::u32string_view singles = U"©®‼⁉™ℹ↩↪⌚⌛⌨⏏Ⓜ▪▫▶◀⤴⤵⬅⬆⬇⬛⬜⭐⭕〰〽㊗㊙🀄🃏🅰🅱🅾🅿🆎";
  const std::initializer_list<code_range> ranges{
      {0x2194, 0x2199},   {0x23E9, 0x23FA},   {0x25FB, 0x25FE},   {0x2600, 0x2767},   {0x2794, 0x27BF},
      {0x1F191, 0x1F19A}, {0x1F201, 0x1F251}, {0x1F300, 0x1F6FF}, {0x1F7E0, 0x1F7FF}, {0x1F90C, 0x1FAFF}};
  return singles.find(code) != std::u32string_view::npos ||
         std::ranges::any_of(ranges, [&](const code_range& range) { return range.contains(code); });
}

/// The contract has already rejected invalid UTF-8.
std::u32string code_points(std::string_view text) {
  std::u32string codes;
  for (const char character : text) {
    const auto byte = static_cast<unsigned char>(character);
    const int prefix_bits = std::countl_one(byte);
    const char32_t payload = byte & (0x7FU >> prefix_bits);
    if (prefix_bits == 1 && !codes.empty())
      codes.back() = (codes.back() << 6U) | payload;
    else
      codes.push_back(payload);
  }
  return codes;
}

/// A keycap, a flag, or pictographs with joiners between them.
bool is_one_emoji(std::u32string_view codes) {
  if (codes.size() == 2 && codes[1] == keycap)
    return std::u32string_view(U"#*0123456789").find(codes[0]) != std::u32string_view::npos;
  if (codes.size() == 2 && flag_letters.contains(codes[0])) return flag_letters.contains(codes[1]);
  bool needs_pictograph = true;
  for (const char32_t code : codes) {
    const bool is_suffix = code == joiner || skin_tones.contains(code) || tags.contains(code);
    if (needs_pictograph ? !is_pictograph(code) : !is_suffix) return false;
    needs_pictograph = code == joiner;
  }
  return !needs_pictograph;
}

}  // namespace

std::optional<std::string> normalized_emoji(std::string text) {
  constexpr std::string_view selector = "\uFE0F";
  for (auto at = text.find(selector); at != std::string::npos; at = text.find(selector, at))
    text.erase(at, selector.size());
  if (!is_one_emoji(code_points(text))) return std::nullopt;
  return text;
}

}  // namespace bv::chat
