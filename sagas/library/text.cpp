#include "runtime/common/text.hpp"

#include <algorithm>
#include <bitvelocity/text.hpp>

#include "base/schema/validation.hpp"
#include "base/sha256.hpp"

namespace bv {

std::size_t character_count(std::string_view text) { return schema::characters(text); }

std::string_view first_characters(std::string_view text, std::size_t count_max) {
  return common::beginning_of(text, count_max);
}

std::string fold_text(std::string_view text) {
  auto folded = common::folded(text);
  // Keyboards differ in which apostrophe they type.
  for (const std::string_view apostrophe : {"\u2018", "\u2019", "\u02BC"})
    for (auto at = folded.find(apostrophe); at != std::string::npos; at = folded.find(apostrophe, at))
      folded.replace(at, apostrophe.size(), "'");
  return folded;
}

std::string digest(std::string_view text) { return to_hex(sha256(text)); }

std::string id_of_text(std::string_view text) { return digest(common::caseless(text)); }

text_search::text_search(std::string_view terms) {
  constexpr std::string_view spaces = " \t\r\n";  // folding turns the other kinds of space into the first
  const auto folded = fold_text(terms);
  for (auto begin = folded.find_first_not_of(spaces); begin != std::string::npos;) {
    const auto end = folded.find_first_of(spaces, begin);
    terms_.push_back(folded.substr(begin, end - begin));
    begin = folded.find_first_not_of(spaces, end);
  }
}

bool text_search::matches(std::string_view text) const {
  const auto folded = fold_text(text);
  return !empty() &&
         std::ranges::all_of(terms_, [&](const auto& term) { return folded.find(term) != std::string::npos; });
}

}  // namespace bv
