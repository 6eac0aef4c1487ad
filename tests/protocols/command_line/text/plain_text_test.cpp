#include "protocols/command_line/text/plain_text.hpp"

#include <doctest/doctest.h>

namespace repl_terminal_tests {

using namespace bv::repl;

TEST_CASE("plain text: what a terminal would obey is written as its code") {
  CHECK(harmless("mug\x1b[2J\x1b]0;owned\x07") == "mug\\u001b[2J\\u001b]0;owned\\u0007");
  CHECK(harmless("a\xc2\x9b"
                 "2Jb") == "a\\u009b2Jb");  // CSI as one character of UTF-8
  CHECK(harmless("del\x7f") == "del\\u007f");
  CHECK(harmless("gepj\u202Eexe") == "gepj\\u202eexe");
}

TEST_CASE("plain text: line breaks are kept only where they are wanted") {
  CHECK(harmless("a\nb\tc\r") == "a\\nb\\tc\\r");
  CHECK(harmless("a\nb\tc\r", line_breaks::kept) == "a\nb\tc\\r");
}

TEST_CASE("plain text: what is no UTF-8 is marked, one mark a byte, and the rest stays") {
  CHECK(harmless("caf\xe9!") == "caf\uFFFD!");
  CHECK(harmless("cut \xe2\x82") == "cut \uFFFD\uFFFD");
  CHECK(harmless("Tür 茶 👍") == "Tür 茶 👍");
  CHECK(harmless(std::string_view("a\0b", 3)) == "a\\u0000b");
}

TEST_CASE("plain text: widths are columns, not bytes") {
  CHECK(width_of("Tür") == 3);
  CHECK(width_of("茶碗") == 4);
  CHECK(width_of("e\u0301") == 1);
  CHECK(width_of("👍") == 2);
  CHECK(padded("茶", 4) == "茶  ");
  CHECK(padded("7", 3, true) == "  7");
}

TEST_CASE("plain text: a cut text ends with a mark and fits") {
  CHECK(cut("enamel mug", 10) == "enamel mug");
  CHECK(cut("enamel mug", 9) == "enamel m…");
  CHECK(cut("茶碗蒸し", 6) == "茶碗…");  // half an ideogram is none
  CHECK(cut("abc", 1) == "…");
  CHECK(cut("abc", 0).empty());
}

TEST_CASE("plain text: long text is broken at spaces, and a word never") {
  CHECK(wrapped("holds three hundred and fifty ml", 24, 4) == "holds three hundred\n    and fifty ml");
  CHECK(wrapped("an id: 0123456789012345678901234567 it is", 20, 0) == "an id:\n0123456789012345678901234567\nit is");
  CHECK(wrapped("exactly twenty chars", 20, 0) == "exactly twenty chars");
  CHECK(wrapped("no terminal, no end of the line", 0, 4) == "no terminal, no end of the line");
}

}  // namespace repl_terminal_tests
