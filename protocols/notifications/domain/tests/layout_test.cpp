#include "protocols/notifications/domain/views/layout.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace bv::notifications {
namespace {

content with_everywhere(const std::string& text) {
  content made{"en", text, text, text, "https://shop.example/" + text, {}};
  for (int kind = 0; kind <= static_cast<int>(block_kind::small_print); ++kind)
    made.blocks.push_back({static_cast<block_kind>(kind), text + "{0}", text, text, {{text}}});
  return made;
}

TEST_CASE("layout: no text adds markup") {
  const auto harmless = as_html(with_everywhere("x")), odd = as_html(with_everywhere("\"><b {}>"));
  for (const char mark : {'<', '>', '"'}) CHECK(std::ranges::count(odd, mark) == std::ranges::count(harmless, mark));
}

TEST_CASE("layout: a button leads to a page, or is not there") {
  content letter{"en", "", "Hello", "", "javascript:go()", {{block_kind::button, "Open", "", "", {}}}};
  CHECK(as_html(letter).find("Open") == std::string::npos);
  CHECK(as_plain_text(letter).empty());
  letter.link = "https://shop.example/a";
  CHECK(as_plain_text(letter) == "Open:\nhttps://shop.example/a\n");
}

TEST_CASE("layout: personal texts fill their marks once, and leave no empty line when they are erased") {
  content letter{"en", "", "Hello",
                 "",   "", {{block_kind::address, "{0}\n{1}, {2}\n{7} Japan", "", "", {{"{1}"}, {""}, {""}}}}};
  CHECK(as_plain_text(letter) == "{1}\n{7} Japan\n");
}

}  // namespace
}  // namespace bv::notifications
