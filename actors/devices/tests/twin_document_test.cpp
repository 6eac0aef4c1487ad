#include "actors/devices/rules/twin_document.hpp"

#include <doctest/doctest.h>

#include <array>

#include "runtime/random.hpp"

namespace bv::devices {
namespace {

std::string merged(std::string_view target, std::string_view patch) {
  return to_json(patched(parse_twin(target).value(), parse_twin(patch).value()));
}

std::string random_patch(runtime::random_source& chance, int depth = 0) {
  constexpr std::array leaves{"null", "1", "2.5", "true", R"("x")", R"([null,{"a":null}])"};
  std::string text;
  for (const char* key : {"a", "b", "c"})
    if (chance.below(2) == 0)
      text.append(text.empty() ? "\"" : ",\"")
          .append(key)
          .append("\":")
          .append(depth < 3 && chance.below(2) == 0 ? random_patch(chance, depth + 1)
                                                    : leaves[chance.below(leaves.size())]);
  return "{" + text + "}";
}

}  // namespace

TEST_CASE("twin document: null removes, objects merge and everything else replaces") {
  CHECK(merged(R"({"a":1,"b":{"c":2,"d":3}})", R"({"a":null,"b":{"c":null,"e":4}})") == R"({"b":{"d":3,"e":4}})");
  CHECK(merged(R"({"a":[1,2],"b":{"c":1}})", R"({"a":[null],"b":0})") == R"({"a":[null],"b":0})");
  CHECK(merged(R"({"a":"text"})", R"({"a":{"b":{"c":null}}})") == R"({"a":{"b":{}}})");
  CHECK(merged("{}", R"({ "z": 1e2, "y": -0.0, "\u00e9": "\u0041\n", "x": 0.1, "w": 18446744073709551615 })") ==
        R"({"w":18446744073709551615,"x":0.1,"y":0,"z":100,"é":"A\n"})");
}

TEST_CASE("twin document: only an object of at most ten levels without repeated keys is read") {
  const auto nested = [](std::size_t arrays) {
    return R"({"a":)" + std::string(arrays, '[') + std::string(arrays, ']') + "}";
  };
  CHECK(parse_twin(nested(9)));
  for (const std::string& text :
       {nested(10), std::string("1"), std::string("{"), std::string(R"({"a":{"b":1,"b":1}})")})
    CHECK_FALSE(parse_twin(text));
}

TEST_CASE("twin document: the journaled changes rebuild the state, and reporting the delta leaves none") {
  runtime::random_source chance(39);
  twin_document desired, reported;
  for (int step = 0; step < 2000; ++step) {
    const auto patch = random_patch(chance);
    CAPTURE(patch);
    auto& section = step % 2 == 0 ? desired : reported;
    const auto next = patched(section, parse_twin(patch).value());
    const auto changes = parse_twin(to_json(changes_between(section, next))).value();
    REQUIRE(patched(section, changes) == next);
    REQUIRE(changes.members.empty() == (next == section));
    section = next;
    REQUIRE(delta_of(desired, patched(reported, delta_of(desired, reported))).members.empty());
  }
}

}  // namespace bv::devices
