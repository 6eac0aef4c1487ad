#include "base/text/html.hpp"

#include "base/assert.hpp"

namespace bv {

html::html(std::string_view text) {
  constexpr std::string_view special = "&<>\"'", entities[] = {"&amp;", "&lt;", "&gt;", "&quot;", "&#39;"};
  for (const char& c : text)
    markup_ += special.find(c) == special.npos ? std::string_view(&c, 1) : entities[special.find(c)];
}

html html::fill(std::string_view markup, std::initializer_list<html> values) {
  html made;
  for (const auto& one : values) {
    const auto gap = markup.find("{}");
    BV_ASSERT(gap != markup.npos, "each value has its place");
    made.markup_.append(markup.substr(0, gap)).append(one.markup_);
    markup.remove_prefix(gap + 2);
  }
  made.markup_ += markup;
  return made;
}

}  // namespace bv
