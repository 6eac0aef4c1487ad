#include "tools/repl/terminal/colouring.hpp"

#include <doctest/doctest.h>

#include <string>

namespace repl_terminal_tests {

using bv::repl::coloured;

TEST_CASE("colouring: texts, numbers and keywords stand out, and no character is lost") {
  CHECK(coloured("local a = cart(\"x\")") == "\033[1mlocal\033[0m a = cart(\033[32m\"x\"\033[0m)");
  CHECK(coloured("12 -- why") == "\033[36m12\033[0m\033[2m -- why\033[0m");
}

TEST_CASE("colouring: a text that is open is marked, also if it began lines ago") {
  CHECK(coloured("f(\"ab") == "f(\033[31m\"ab\033[0m");
  const std::string chunk = "x = [[a\nb";
  CHECK(coloured(chunk, chunk.size() - 1) == "\033[31mb\033[0m");
}

}  // namespace repl_terminal_tests
