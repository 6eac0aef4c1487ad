#pragma once

#include <string>
#include <string_view>
#include <vector>

/// The terms by which both product searches find a product. They extend the words of runtime/common/text.hpp with the
/// ends of compound words, so that "tasse" finds "Kaffeetasse".
namespace bv::commerce {

/// Distinct and sorted. Only the words of `names` are split: descriptions would multiply the size of the index.
std::vector<std::string> terms_to_index(const std::string& names, const std::string& other_text);

/// The prefixes for one word of a search. A product matches if one of its terms has one of them.
/// A prefix that ends with a zero byte stands for a whole term.
using term_prefixes = std::vector<std::string>;

/// For the first ten words of a search.
std::vector<term_prefixes> terms_searched(std::string_view text);

}  // namespace bv::commerce
