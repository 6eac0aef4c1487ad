#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"

/// Text as people compare it: the one place that knows letters, accents and alphabets. All of it is UTF-8; what is not,
/// is shown as U+FFFD.
namespace bv::common {

/// Bounds of what is looked at in one text.
inline constexpr std::size_t words_per_text_max = 1'000;
inline constexpr std::size_t word_size_bytes_max = 40;
inline constexpr std::size_t sort_key_size_bytes_max = 300;

/// Its first characters, at most so many.
std::string_view beginning_of(std::string_view text, std::size_t characters_max);

/// With each accent in one character with its letter, as most people type it (NFC).
std::string composed(std::string_view text);

/// Without case and accents: equal for what a person takes for
/// the same word. Scripts in which marks are letters keep them.
std::string folded(std::string_view text);

/// Without case, width and invisible characters, but with accents. IDs are derived from it, so it must never change. It
/// uses only operations that JavaScript has too: see docs/develop/stored-data.md.
std::string caseless(std::string_view text);

/// Bytes that sort as people sort: É beside E, upper beside lower case. No byte is 0.
bytes sort_key(std::string_view text);

/// The distinct folded words of a text, sorted: runs of letters and digits, long ones cut.
/// Of "Chef's knives" also "chefs", "knive" and "knife": whatever somebody may look for.
/// "T-Shirt" also gives "tshirt", and "Müller" also "mueller". Text in a script without spaces, such as Chinese, gives
/// its pairs of characters. The limit keeps the words at the start of the text.
std::vector<std::string> words_to_find(std::string_view text);

/// One word of a search. A text has it if one of its words begins with `beginning` or is one of `whole`.
struct searched_word {
  std::string beginning;
  std::vector<std::string> whole;  ///< singulars if it looks like a plural, and other spellings
};
std::vector<searched_word> words_searched(std::string_view text);

/// Changes when a newer library sorts or folds differently: what was computed with another one is computed anew.
std::uint32_t text_revision();

}  // namespace bv::common
