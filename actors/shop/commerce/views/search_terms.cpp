#include "actors/shop/commerce/views/search_terms.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/strings.hpp>

namespace bv::commerce {
namespace {

/// Marks the end of a compound word. No word begins with it.
constexpr char compound_mark = '-';
/// With shorter parts, "hair" would find "chair". A part of this length must end the word; a longer one need not.
constexpr std::size_t compound_part_length_min = 3;
constexpr std::size_t searched_words_max = 10;

bool is_latin_word(std::string_view word) {
  return std::ranges::all_of(word, [](char c) { return c >= 'a' && c <= 'z'; });
}

}  // namespace

std::vector<std::string> terms_to_index(const std::string& names, const std::string& other_text) {
  auto terms = common::words_to_find(names + " " + other_text);
  const auto terms_max = terms.size() + common::words_per_text_max;
  for (const auto& word : common::words_to_find(names)) {
    if (!is_latin_word(word)) continue;
    for (auto at = compound_part_length_min; at + compound_part_length_min <= word.size(); ++at)
      if (terms.size() < terms_max) terms.push_back(compound_mark + word.substr(at));
  }
  std::ranges::sort(terms);
  terms.erase(std::unique(terms.begin(), terms.end()), terms.end());
  return terms;
}

std::vector<term_prefixes> terms_searched(std::string_view text) {
  std::vector<term_prefixes> searched;
  for (const auto& word : common::words_searched(text)) {
    if (searched.size() == searched_words_max) break;
    auto& prefixes = searched.emplace_back(term_prefixes{word.beginning});
    for (const auto& whole : word.whole) prefixes.insert(prefixes.end(), {whole + '\0', compound_mark + whole + '\0'});
    if (word.beginning.size() < compound_part_length_min) continue;
    prefixes.push_back(compound_mark + word.beginning);
    if (word.beginning.size() == compound_part_length_min) prefixes.back() += '\0';
  }
  return searched;
}

}  // namespace bv::commerce
