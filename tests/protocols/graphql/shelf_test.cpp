#include "protocols/graphql/shelf.hpp"

#include <doctest/doctest.h>

namespace graphql_tests {

using namespace bv::graphql;

TEST_CASE("shelf: what is in use stays, and what is not goes, however much comes") {
  constexpr std::size_t size = shelf::generation_bytes_max / 64;
  shelf all;
  const auto keep = [&](const std::string& key, std::size_t bytes) {
    all.keep(key, std::make_shared<document>(std::string(bytes, ' ')));
  };
  for (const auto* key : {"used", "idle"}) keep(key, 10);
  keep("huge", shelf::generation_bytes_max / 2);
  CHECK(all.find("idle"));
  CHECK_FALSE(all.find("huge"));
  for (int i = 0; i < 100; ++i) {
    keep(std::to_string(i), size);
    REQUIRE(all.find("used"));
  }
  CHECK_FALSE(all.find("idle"));
}

}  // namespace graphql_tests
