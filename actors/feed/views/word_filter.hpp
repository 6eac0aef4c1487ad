// Finds muted words in a text.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace bv::feed {

/// Ignores case and accents, and treats any run of whitespace as one space. Matches whole words, except in scripts in
/// which spaces do not delimit them.
class word_filter {
 public:
  /// Ignores a blank word, which the rules cannot reject if it is encrypted.
  void add(std::string_view word);

  [[nodiscard]] bool empty() const { return words_.empty(); }
  [[nodiscard]] bool matches(std::string_view text) const;

 private:
  std::vector<std::string> words_;
};

}  // namespace bv::feed
