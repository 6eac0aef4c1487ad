#include "sim/explore/workload/pattern_text.hpp"

#include <doctest/doctest.h>

#include "base/schema/validation.hpp"

namespace bv::sim::explorer {

TEST_CASE("pattern text: it matches the patterns that contracts commonly have") {
  for (const char* const expression :
       {"[A-Z]{3}", R"(\d{4}-\d{2}-\d{2})", R"(^[a-z0-9._-]+@[a-z]+\.(com|org)$)", R"(\+?[1-9]\d{7,14})",
        "(?i)room-[[:digit:]]{2,}", "(?:DE|AT)[0-9]{20}", R"([^\s/]+)", "[äö]{2}x*?", R"((?P<lane>A|B)\w)", "[]a]"}) {
    const schema::pattern pattern(expression);
    runtime::random_source random(1);
    for (int round = 0; round < 50; ++round) {
      const auto text = text_for_pattern(expression, random, static_cast<std::size_t>(round) % 5);
      CAPTURE(expression);
      CAPTURE(text);
      REQUIRE(pattern.matches(text));
    }
  }
}

TEST_CASE("pattern text: any sequence of metacharacters gives a bounded text") {
  constexpr std::string_view alphabet = R"(()[]{}|*+?\^$-:.9adp)";
  runtime::random_source random(2);
  for (int round = 0; round < 5000; ++round) {
    std::string expression;
    for (auto left = random.below(24); left > 0; --left) expression += alphabet[random.below(alphabet.size())];
    CAPTURE(expression);
    REQUIRE(text_for_pattern(expression, random).size() < 50'000);
  }
}

}  // namespace bv::sim::explorer
