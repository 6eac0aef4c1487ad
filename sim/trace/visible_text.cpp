#include "sim/trace/visible_text.hpp"

#include <re2/re2.h>

namespace bv::sim {
namespace {

/// A character class without the line feed and the tab, and without its closing bracket.
constexpr std::string_view invisible_characters =
    R"([\x00-\x08\x0b-\x1f\x7f-\x9f\x{061c}\x{200e}\x{200f}\x{2028}-\x{202e}\x{2066}-\x{2069})";

std::string with_replacement_character(std::string_view text, const RE2& unwanted) {
  std::string replaced(text);
  RE2::GlobalReplace(&replaced, unwanted, "\uFFFD");
  return replaced;
}

}  // namespace

std::string visible_line(std::string_view text) {
  static const RE2 unwanted(std::string(invisible_characters) + "\n\t]");
  return with_replacement_character(text, unwanted);
}

std::string visible_text(std::string_view text) {
  static const RE2 unwanted(std::string(invisible_characters) + "]");
  return with_replacement_character(text, unwanted);
}

}  // namespace bv::sim
