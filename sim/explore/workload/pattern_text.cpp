#include "sim/explore/workload/pattern_text.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <vector>

namespace bv::sim::explorer {
namespace {

constexpr std::size_t pattern_text_size_max = 1000;
constexpr int pattern_depth_max = 32;

class pattern_reader {
 public:
  pattern_reader(std::string_view pattern, runtime::random_source& random, std::size_t spread)
      : rest_(pattern), random_(random), spread_(spread) {}

  std::string alternatives(int depth = 0) {
    std::vector<std::string> options(1);
    while (!rest_.empty() && !skip(")") && depth < pattern_depth_max) {
      if (skip("|")) {
        options.emplace_back();
        continue;
      }
      const auto text = atom(depth);
      for (auto left = repetitions(); left > 0 && options.back().size() < pattern_text_size_max; --left)
        options.back() += text;
    }
    return options[random_.below(options.size())];
  }

 private:
  bool skip(std::string_view prefix) {
    if (!rest_.starts_with(prefix)) return false;
    rest_.remove_prefix(prefix.size());
    return true;
  }

  void skip_past(std::string_view characters) {
    rest_.remove_prefix(std::min(rest_.size(), std::min(rest_.find_first_of(characters), rest_.size()) + 1));
  }

  /// One character, with all of its UTF-8 bytes.
  std::string literal() {
    std::size_t size = std::min<std::size_t>(1, rest_.size());
    while (size < rest_.size() && (static_cast<unsigned char>(rest_[size]) & 0xc0U) == 0x80) ++size;
    std::string text(rest_.substr(0, size));
    rest_.remove_prefix(size);
    return text;
  }

  std::string digit() { return random_.below(2) == 0 ? "1" : "2"; }

  std::string escaped() {
    if (skip("d")) return digit();
    if (skip("s")) return " ";
    if (skip("p{")) return skip_past("}"), "a";
    if (skip("w") || skip("S") || skip("D") || skip("pL")) return "a";
    if (skip("A") || skip("z") || skip("b")) return {};
    return literal();
  }

  /// Prefers the members that are letters or digits.
  std::string member_of_class() {
    const bool is_negated = skip("^");
    std::vector<std::string> plain, others;
    do {
      if (skip("[:")) {
        plain.emplace_back(rest_.starts_with("digit") ? "1" : rest_.starts_with("upper") ? "A" : "a");
        skip_past("]");
        continue;
      }
      auto first = skip("\\") ? escaped() : literal();
      if (!rest_.starts_with("-]") && skip("-")) {
        const auto last = skip("\\") ? escaped() : literal();
        // Dates have no month 0.
        if (first.size() == 1 && first < last && (first == "0" || random_.below(2) == 0)) ++first[0];
      }
      const bool is_plain = first.size() == 1 && std::isalnum(static_cast<unsigned char>(first[0])) != 0;
      (is_plain ? plain : others).push_back(std::move(first));
    } while (!rest_.empty() && !skip("]"));
    const auto& options = plain.empty() ? others : plain;
    return is_negated ? (random_.below(2) == 0 ? "a" : digit()) : options[random_.below(options.size())];
  }

  std::string atom(int depth) {
    if (skip("(?")) {  // flags, or the name of a group
      const bool has_only_flags = rest_.find(')') < rest_.find_first_of(":>");
      skip_past(":>)");
      return has_only_flags ? "" : alternatives(depth + 1);
    }
    if (skip("(")) return alternatives(depth + 1);
    if (skip("[")) return member_of_class();
    if (skip("\\")) return escaped();
    if (skip("^") || skip("$")) return {};
    return skip(".") ? "a" : literal();
  }

  std::size_t repetitions() {
    std::size_t min = 1, max = pattern_text_size_max;
    if (skip("?")) {
      min = max = random_.below(2);
    } else if (skip("*")) {
      min = random_.below(2);
    } else if (skip("{")) {
      const auto bounds = rest_.substr(0, rest_.find('}'));
      const auto* const end = std::from_chars(bounds.data(), bounds.data() + bounds.size(), min).ptr;
      if (end == bounds.data() + bounds.size())
        max = min;
      else
        std::from_chars(end + 1, bounds.data() + bounds.size(), max);
      skip_past("}");
    } else if (!skip("+")) {
      return 1;
    }
    skip("?");
    return std::min({min + (spread_ == 0 ? 0 : random_.below(spread_ + 1)), max, pattern_text_size_max});
  }

  std::string_view rest_;
  runtime::random_source& random_;
  const std::size_t spread_;
};

}  // namespace

std::string text_for_pattern(std::string_view pattern, runtime::random_source& random, std::size_t spread) {
  return pattern_reader(pattern, random, spread).alternatives();
}

}  // namespace bv::sim::explorer
