#include "protocols/edge/addresses.hpp"

#include <doctest/doctest.h>

namespace edge_tests {

using bv::edge::network;

TEST_CASE("network: it has the addresses that begin as it does, however they are written") {
  const auto some = network::parse("10.64.0.9/10").value();
  CHECK(some.text() == "10.64.0.0/10");
  CHECK(some.has("10.127.255.255"));
  CHECK(some.has("::ffff:10.64.0.1"));
  for (const auto* other : {"10.128.0.0", "10.63.255.255", "::10.64.0.1", "10.64.0.0/10", ""})
    CHECK_FALSE(some.has(other));
  CHECK(network::around("2001:db8:1:2:3::4", 24, 48)->text() == "2001:db8:1::/48");
  for (const auto* wrong : {"10.0.0.0/33", "10.0.0.0/", "10.0.0", "::/129", "host"}) CHECK_FALSE(network::parse(wrong));
}

}  // namespace edge_tests
