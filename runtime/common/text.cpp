#include "runtime/common/text.hpp"

#include <unicode/coll.h>
#include <unicode/normalizer2.h>
#include <unicode/stringpiece.h>
#include <unicode/translit.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>
#include <unicode/uscript.h>
#include <unicode/uversion.h>

#include <algorithm>
#include <array>
#include <memory>
#include <set>

#include "base/assert.hpp"
#include "base/text/utf8.hpp"

namespace bv::common {
namespace {

/// ICU's tables: made at their first use, which takes some milliseconds, and only read from then on, by any thread.
struct tables {
  const icu::Normalizer2* compose = nullptr;
  const icu::Normalizer2* decompose = nullptr;
  const icu::Normalizer2* compatible = nullptr;
  const icu::Normalizer2* fold_case = nullptr;       ///< width, ligatures and case; drops what can't be seen
  std::unique_ptr<icu::Transliterator> plain_latin;  ///< ø to o, ł to l, æ to ae: letters of their own, typed without
  std::unique_ptr<icu::Collator> order;

  tables() {
    UErrorCode failed = U_ZERO_ERROR;
    compose = icu::Normalizer2::getNFCInstance(failed);
    decompose = icu::Normalizer2::getNFDInstance(failed);
    compatible = icu::Normalizer2::getNFKCInstance(failed);
    fold_case = icu::Normalizer2::getNFKCCasefoldInstance(failed);
    plain_latin.reset(icu::Transliterator::createInstance("Latin-ASCII", UTRANS_FORWARD, failed));
    order.reset(icu::Collator::createInstance(icu::Locale::getRoot(), failed));
    BV_ASSERT(U_SUCCESS(failed), "ICU has its data");
  }
};

const tables& icu_tables() {
  static const tables made;
  return made;
}

bool is_ascii(std::string_view text) {
  return std::ranges::none_of(text, [](char c) { return static_cast<unsigned char>(c) >= 0x80; });
}

icu::UnicodeString read(std::string_view text) {
  return icu::UnicodeString::fromUTF8(icu::StringPiece(text.data(), static_cast<std::int32_t>(text.size())));
}

std::string write(const icu::UnicodeString& text) {
  std::string made;
  text.toUTF8String(made);
  return made;
}

icu::UnicodeString normalized(const icu::Normalizer2& how, const icu::UnicodeString& text) {
  UErrorCode failed = U_ZERO_ERROR;
  auto made = how.normalize(text, failed);
  BV_ASSERT(U_SUCCESS(failed), "any text can be normalized");
  return made;
}

/// Accents, and the vowel points of Hebrew and Arabic. Marks of other
/// classes are letters: vowels of Thai, the dots that make か a が.
bool can_be_left_out(UChar32 c) {
  const auto mark = u_getCombiningClass(c);
  return mark >= 200 || (mark >= 10 && mark <= 35);
}

icu::UnicodeString without_accents(const icu::UnicodeString& text) {
  icu::UnicodeString plain;
  bool other_latin = false;
  const auto apart = normalized(*icu_tables().decompose, text);
  for (std::int32_t i = 0; i < apart.length(); i = apart.moveIndex32(i, 1)) {
    const auto c = apart.char32At(i);
    if (can_be_left_out(c)) continue;
    plain.append(c);
    UErrorCode failed = U_ZERO_ERROR;
    other_latin = other_latin || (c >= 0x80 && uscript_getScript(c, &failed) == USCRIPT_LATIN);
  }
  if (other_latin) icu_tables().plain_latin->transliterate(plain);
  return normalized(*icu_tables().compose, plain);
}

bool in_word(UChar32 c) { return (U_GET_GC_MASK(c) & (U_GC_L_MASK | U_GC_M_MASK | U_GC_N_MASK | U_GC_SO_MASK)) != 0; }
bool is_apostrophe(UChar32 c) { return c == '\'' || c == 0x2019 || c == 0x2018 || c == 0x02bc; }

bool is_hyphen(UChar32 c) { return c == '-' || c == 0x2010; }

/// Whether its script is written without spaces between words, or joins many of them.
bool is_unspaced(UChar32 c) {
  constexpr UChar32 first_thai = 0x0e00;
  constexpr std::array scripts{USCRIPT_HAN,  USCRIPT_HIRAGANA, USCRIPT_KATAKANA, USCRIPT_HANGUL,
                               USCRIPT_THAI, USCRIPT_LAO,      USCRIPT_KHMER,    USCRIPT_MYANMAR};
  return c >= first_thai && std::ranges::any_of(scripts, [&](auto script) { return uscript_hasScript(c, script); });
}

/// A run of letters and digits, either all of unspaced scripts or none.
struct word_in_text {
  icu::UnicodeString whole;
  std::vector<icu::UnicodeString> parts = std::vector<icu::UnicodeString>(1);  ///< between its apostrophes
  bool unspaced = false;
  bool after_hyphen = false;  ///< only a hyphen separates it from the word before
};

/// The words of a folded text.
std::vector<word_in_text> words_in(const icu::UnicodeString& text) {
  std::vector<word_in_text> words;
  const auto end = text.length();
  for (std::int32_t i = 0, previous_end = -2; i < end;) {
    if (!in_word(text.char32At(i))) {
      i = text.moveIndex32(i, 1);
      continue;
    }
    auto& word = words.emplace_back();
    word.unspaced = is_unspaced(text.char32At(i));
    word.after_hyphen = !word.unspaced && i == previous_end + 1 && is_hyphen(text.charAt(previous_end));
    const auto continues = [&](UChar32 c) { return in_word(c) && is_unspaced(c) == word.unspaced; };
    while (i < end) {
      const auto c = text.char32At(i);
      const auto next = text.moveIndex32(i, 1);
      const bool inside = is_apostrophe(c) && next < end && continues(text.char32At(next));
      if (!continues(c) && !inside) break;
      if (inside) {
        word.parts.emplace_back();
      } else {
        word.whole.append(c);
        word.parts.back().append(c);
      }
      i = next;
    }
    if (!word.unspaced) previous_end = i;
  }
  return words;
}

/// Each character with the next one, and the last one alone. A text that has all pairs of another one almost always
/// contains it, so substrings are found without a dictionary.
std::vector<std::string> character_pairs(const icu::UnicodeString& run) {
  std::vector<std::string> pairs;
  for (std::int32_t i = 0; i < run.length(); i = run.moveIndex32(i, 1))
    pairs.push_back(write(run.tempSubStringBetween(i, run.moveIndex32(i, 2))));
  return pairs;
}

std::string cut(const icu::UnicodeString& word) {
  auto text = write(word);
  if (text.size() > word_size_bytes_max) text.resize(word_size_bytes_max);
  return text;
}

/// What an English-looking plural may be the plural of. More than one may be wrong: they are only ever compared with
/// whole words.
std::vector<std::string> singulars(const std::string& word) {
  const auto ends = [&](std::string_view end) { return word.size() > end.size() + 1 && word.ends_with(end); };
  const auto instead = [&](std::size_t drop, std::string_view by) {
    return word.substr(0, word.size() - drop).append(by);
  };
  if (!ends("s") || ends("ss") || ends("us") || ends("is")) return {};
  std::vector<std::string> found{instead(1, "")};
  if (ends("ies")) found.push_back(instead(3, "y"));
  if (ends("ves")) found.insert(found.end(), {instead(3, "f"), instead(3, "fe")});
  if (ends("ses") || ends("xes") || ends("zes") || ends("ches") || ends("shes") || ends("oes"))
    found.push_back(instead(2, ""));
  return found;
}

icu::UnicodeString fold(std::string_view text) {
  const auto same_case = normalized(*icu_tables().fold_case, read(text));
  return is_ascii(text) ? same_case : without_accents(same_case);
}

/// The words with ü written as ue, and so on, in the same positions. Empty if the text has no such letter.
std::vector<word_in_text> words_spelled_out(std::string_view text) {
  constexpr std::array<std::pair<char16_t, const char16_t*>, 5> spellings{
      {{u'ä', u"ae"}, {u'ö', u"oe"}, {u'ü', u"ue"}, {u'ø', u"oe"}, {u'å', u"aa"}}};
  if (is_ascii(text)) return {};
  auto spelled = normalized(*icu_tables().fold_case, read(text));
  const auto length = spelled.length();
  for (const auto& [letter, spelling] : spellings)
    spelled.findAndReplace(icu::UnicodeString(letter), icu::UnicodeString(spelling));
  return spelled.length() == length ? std::vector<word_in_text>{} : words_in(without_accents(spelled));
}

}  // namespace

std::string_view beginning_of(std::string_view text, std::size_t characters_max) {
  std::size_t end = 0;
  for (std::size_t seen = 0; end < text.size(); ++end) {
    if (starts_character(text[end]) && seen++ == characters_max) break;
  }
  return text.substr(0, end);
}

std::string composed(std::string_view text) {
  return is_ascii(text) ? std::string(text) : write(normalized(*icu_tables().compose, read(text)));
}

std::string folded(std::string_view text) {
  if (!is_ascii(text)) return write(fold(text));
  std::string lower(text);
  for (auto& c : lower)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c + ('a' - 'A'));
  return lower;
}

std::string caseless(std::string_view text) {
  if (is_ascii(text)) return folded(text);
  const auto whole = read(text);
  icu::UnicodeString visible;
  for (std::int32_t i = 0; i < whole.length(); i = whole.moveIndex32(i, 1))
    if (u_hasBinaryProperty(whole.char32At(i), UCHAR_DEFAULT_IGNORABLE_CODE_POINT) == 0)
      visible.append(whole.char32At(i));
  auto lower = normalized(*icu_tables().compatible, visible);
  // Upper case joins ß with ss. The result is lower case, because Unicode may add an upper case to an existing letter.
  const auto& root = icu::Locale::getRoot();
  lower.toLower(root).toUpper(root).toLower(root).findAndReplace(icu::UnicodeString(u'ς'), icu::UnicodeString(u'σ'));
  return write(normalized(*icu_tables().compatible, lower));
}

bytes sort_key(std::string_view text) {
  const auto whole = read(text);
  bytes key(sort_key_size_bytes_max, '\0');
  const auto size = icu_tables().order->getSortKey(whole, reinterpret_cast<std::uint8_t*>(key.data()),
                                                   static_cast<std::int32_t>(key.size()));
  key.resize(std::min(key.size(), static_cast<std::size_t>(std::max(size, 1)) - 1));  // it ends with a 0
  return key;
}

std::vector<std::string> words_to_find(std::string_view text) {
  std::set<std::string> found;
  const auto add = [&](std::string word) {
    if (found.size() < words_per_text_max) found.insert(std::move(word));
  };
  const auto add_with_singulars = [&](const icu::UnicodeString& word) {
    const auto written = cut(word);
    add(written);
    for (auto& singular : singulars(written)) add(std::move(singular));
  };
  const auto words = words_in(fold(text)), spelled_out = words_spelled_out(text);
  icu::UnicodeString joined;  // the words since the last one without a hyphen before it
  for (std::size_t i = 0; i < words.size() && found.size() < words_per_text_max; ++i) {
    const auto& word = words[i];
    if (word.unspaced) {
      for (auto& pair : character_pairs(word.whole)) add(std::move(pair));
      continue;
    }
    add_with_singulars(word.whole);
    if (word.parts.size() > 1)
      for (const auto& part : word.parts) add(cut(part));
    if (spelled_out.size() == words.size()) add_with_singulars(spelled_out[i].whole);
    joined = word.after_hyphen ? joined + word.whole : word.whole;
    if (!word.after_hyphen) continue;
    add_with_singulars(words[i - 1].whole + word.whole);
    add_with_singulars(joined);
  }
  return {found.begin(), found.end()};
}

std::vector<searched_word> words_searched(std::string_view text) {
  std::vector<searched_word> searched;
  const auto add = [&](searched_word word) {
    if (std::ranges::find(searched, word.beginning, &searched_word::beginning) == searched.end())
      searched.push_back(std::move(word));
  };
  const auto words = words_in(fold(text)), spelled_out = words_spelled_out(text);
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto& word = words[i];
    if (word.unspaced) {
      auto pairs = character_pairs(word.whole);
      if (pairs.size() > 1) pairs.pop_back();
      for (auto& pair : pairs) add({std::move(pair), {}});
      continue;
    }
    searched_word next{cut(word.whole), {}};
    next.whole = singulars(next.beginning);
    if (spelled_out.size() == words.size() && spelled_out[i].whole != word.whole)
      next.whole.push_back(cut(spelled_out[i].whole));
    if (word.after_hyphen) next.whole.push_back(cut(words[i - 1].whole + word.whole));
    if (i + 1 < words.size() && words[i + 1].after_hyphen) next.whole.push_back(cut(word.whole + words[i + 1].whole));
    add(std::move(next));
  }
  return searched;
}

std::uint32_t text_revision() {
  UVersionInfo version;
  u_getVersion(version);
  return version[0];
}

}  // namespace bv::common
