#include "runtime/partial/call_coding.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <vector>

namespace bv::runtime::call_coding {

TEST_CASE("call coding: a value is decoded as it was, and a shorter or longer message is rejected") {
  using value = std::tuple<std::vector<entity_key>, std::optional<bytes>, std::optional<bytes>, timestamp,
                           storage::log_index, bool>;
  const value sent{{entity_key::trusted("acme", "cart", "ada")},
                   "state",
                   std::nullopt,
                   timestamp{-5},
                   storage::log_index{300},
                   true};
  const auto packed = pack(sent);
  CHECK((unpack<value>(packed).value() == sent));
  for (std::size_t size = 0; size < packed.size(); ++size) CHECK_FALSE(unpack<value>(packed.substr(0, size)));
  CHECK_FALSE(unpack<value>(packed + "x"));
}

TEST_CASE("call coding: a count that exceeds the message is rejected before anything is allocated") {
  CHECK(unpack<std::vector<bytes>>(pack(std::uint64_t{1} << 60)).error().code == "malformed_message");
}

}  // namespace bv::runtime::call_coding
