// covers: protocols/http/packing/gzip.cpp
#include "protocols/http/negotiation.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include "protocols/http/packing/gzip.hpp"

namespace http_tests {

using namespace bv::http;

TEST_CASE("negotiation: Accept, by the most specific range") {
  CHECK(accepts("", "application/json"));
  CHECK(accepts("*/*", "application/json"));
  CHECK(accepts("text/html, Application/JSON;q=0.5", "application/json"));
  CHECK_FALSE(accepts("text/html", "application/json"));
  CHECK_FALSE(accepts("application/json;q=0, */*", "application/json"));
  CHECK_FALSE(accepts("application/json; charset=utf-8; q=0.000", "application/json"));
  CHECK(accepts("application/*;q=0.1, */*;q=0", "application/json"));
}

TEST_CASE("negotiation: Accept-Encoding") {
  CHECK(accepts_gzip("gzip"));
  CHECK(accepts_gzip("br;q=1, gzip;q=0.8"));
  CHECK(accepts_gzip("*"));
  CHECK_FALSE(accepts_gzip(""));
  CHECK_FALSE(accepts_gzip("identity"));
  CHECK_FALSE(accepts_gzip("gzip;q=0, *"));
}

TEST_CASE("negotiation: Content-Type and Prefer") {
  CHECK(is_json("application/json"));
  CHECK(is_json("Application/Json ; charset=utf-8"));
  CHECK_FALSE(is_json("application/jsonp"));
  CHECK_FALSE(is_json(""));
  CHECK(prefers_representation("respond-async, return=representation; x=1"));
  CHECK_FALSE(prefers_representation("return=minimal"));
}

TEST_CASE("negotiation: how long a client wants to wait") {
  CHECK(preferred_wait_s("wait=5", 20) == 5);
  CHECK(preferred_wait_s("respond-async, Wait = \"12\"; x=1, wait=3", 20) == 12);
  CHECK(preferred_wait_s("wait=99999999999999999999", 20) == 20);
  for (const auto* none : {"", "wait", "wait=", "wait=-1", "wait=1.5", "wait=soon, wait=3", "await=5", "x; wait=5"})
    CHECK(preferred_wait_s(none, 20) == 0);
}

TEST_CASE("negotiation: tags of versions, plain and packed") {
  CHECK(version_tag(7) == "\"7\"");
  CHECK(gzip_tag("\"7\"") == "\"7-gzip\"");
  CHECK(gzip_tag("W/\"ab\"") == "W/\"ab-gzip\"");
  CHECK(names_tag("\"6\", W/\"7-gzip\"", "\"7\""));
  CHECK(names_tag("*", "\"7\""));
  CHECK_FALSE(names_tag("7", "\"7\""));
  CHECK_FALSE(names_tag("", "\"7\""));
}

TEST_CASE("versions: those that a condition names; a weak tag is for If-None-Match only") {
  const std::string_view tags = "\"1\", W/\"2\", \"3-gzip\", \"x\", \"\"";
  CHECK(parse_versions("*", true, "If-Match")->any);
  CHECK(parse_versions(tags, true, "If-Match")->versions == std::vector<std::uint64_t>{1, 3});
  CHECK(parse_versions(tags, false, "If-None-Match")->versions == std::vector<std::uint64_t>{1, 2, 3});
  const auto bare = parse_versions("\"1\", 2", true, "If-Match");
  REQUIRE_FALSE(bare);
  CHECK(bare.error().message == "a version must be quoted: write it as \"2\"");
  CHECK(bare.error().context == "If-Match");
}

TEST_CASE("gzip: what was packed comes out again, and nothing larger than allowed") {
  CHECK(rc::check("round trip", [](const std::string& text) { RC_ASSERT(gunzip(gzip(text), 1 << 20) == text); }));
  CHECK_FALSE(gunzip(gzip(std::string(200'000, 'x')), 100'000));
  CHECK(gunzip("no gzip at all", 1000).error().code == "malformed_gzip");
  CHECK(gunzip(gzip("one ") + gzip("and two"), 1000) == "one and two");
  CHECK_FALSE(gunzip(gzip("one ") + "rest", 1000));
  const auto packed = gzip("some text");
  CHECK_FALSE(gunzip(packed.substr(0, packed.size() - 3), 1000));
}

}  // namespace http_tests
