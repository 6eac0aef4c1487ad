// covers: base/text/base64.cpp
#include "base/text/escape.hpp"

#include <doctest/doctest.h>

#include "base/base64url.hpp"
#include "base/text/base64.hpp"
#include "base/text/utf8.hpp"

TEST_CASE("text: the caller chooses the short JSON escapes and further characters to escape") {
  std::string text;
  bv::append_json_escaped(text, "\"\\\n\t<>é", /*short_forms=*/"n", /*extra=*/"<");
  CHECK(text == "\\\"\\\\\\n\\u0009\\u003c>é");
}

TEST_CASE("text: the two Base64 variants differ in two digits and in padding") {
  CHECK(bv::to_base64("\xfb\xff") == "+/8=");
  CHECK(bv::to_base64url("\xfb\xff") == "-_8");
}

TEST_CASE("text: a UTF-8 prefix has only whole characters") {
  CHECK(bv::utf8_prefix("a€", 3).size() == 1);
  CHECK(bv::utf8_prefix("a€", 4).size() == 4);
}
