#include "runtime/common/translated.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace common_tests {

using namespace bv::common;

TEST_CASE("translated: the nearest language that has the text counts") {
  struct translation {
    std::string language;
    std::optional<std::string> name;
  };
  const std::vector<translation> all{{"de-AT", "Häferl"}, {"de", "Becher"}, {"de-CH", {}}};
  const auto in = [&](const char* language) { return translated("Mug", all, &translation::name, language); };
  CHECK(in("de-at") == "Häferl");
  CHECK(in("de-CH") == "Becher");
  for (const auto* other : {"", "fr", "den"}) CHECK(in(other) == "Mug");
}

}  // namespace common_tests
