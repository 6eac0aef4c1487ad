#include "actors/feed/views/word_filter.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/text.hpp>

namespace bv::feed {
namespace {

std::string normalized(std::string_view text) {
  std::string spaced;
  for (const char byte : fold_text(text)) {  // folding turns the other kinds of space into U+0020
    if (std::string_view(" \t\r\n").find(byte) == std::string_view::npos) {
      spaced += byte;
    } else if (!spaced.empty() && spaced.back() != ' ') {
      spaced += ' ';
    }
  }
  if (spaced.ends_with(' ')) spaced.pop_back();
  return spaced;
}

/// Whether the character belongs to a word that spaces delimit. Korean attaches particles to its words.
bool is_word_character(std::string_view character) {
  static const schema::pattern alphanumeric(R"([\pL\pM\pN])");
  static const schema::pattern unspaced(
      R"([\p{Han}\p{Hiragana}\p{Katakana}\x{3099}\x{309A}\x{30FC}\p{Hangul}\p{Thai}\p{Lao}\p{Khmer}\p{Myanmar}\p{Tibetan}])");
  return alphanumeric.matches(character) && !unspaced.matches(character);
}

bool splits_word(std::string_view text, std::size_t offset) {
  if (offset == 0 || offset == text.size()) return false;
  auto previous = offset - 1;
  while (previous > 0 && (static_cast<unsigned char>(text[previous]) & 0xc0U) == 0x80U) --previous;  // UTF-8
  return is_word_character(text.substr(previous, offset - previous)) &&
         is_word_character(first_characters(text.substr(offset), 1));
}

}  // namespace

void word_filter::add(std::string_view word) {
  if (auto added = normalized(word); !added.empty()) words_.push_back(std::move(added));
}

bool word_filter::matches(std::string_view text) const {
  const auto searched = normalized(text);
  return std::ranges::any_of(words_, [&](const std::string& word) {
    for (auto at = searched.find(word); at != std::string::npos; at = searched.find(word, at + 1))
      if (!splits_word(searched, at) && !splits_word(searched, at + word.size())) return true;
    return false;
  });
}

}  // namespace bv::feed
