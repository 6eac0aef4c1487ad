#include "tools/server/processes/reserved_port.hpp"

#include <doctest/doctest.h>

#include <set>
#include <string>
#include <vector>

#include "protocols/edge/listening_socket.hpp"

namespace processes_tests {

using namespace bv;
using processes::reserved_port;

TEST_CASE("reserved port: a program listens there again and again, and nobody else is given it") {
  std::vector<reserved_port> kept;
  std::set<std::uint16_t> numbers;
  for (int i = 0; i < 200; ++i) {
    auto one = reserved_port::take();
    REQUIRE(one);
    numbers.insert(one->number());
    kept.push_back(*std::move(one));
  }
  CHECK(numbers.size() == kept.size());
  const auto address = "127.0.0.1:" + std::to_string(kept.front().number());
  for (int i = 0; i < 2; ++i) CHECK(edge::listening_socket::open(address).has_value());
  for (int i = 0; i < 200; ++i) {
    const auto any = edge::listening_socket::open("127.0.0.1:0");
    REQUIRE(any);
    CHECK_FALSE(numbers.contains(any->port()));
  }
}

}  // namespace processes_tests
