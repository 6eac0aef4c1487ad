#include "protocols/edge/descriptors.hpp"

#include <doctest/doctest.h>

#include "tests/protocols/edge/few_descriptors.hpp"

namespace edge_tests {

using namespace bv::edge;

TEST_CASE("descriptors: the newest tells how many are left") {
  const edge::test::few_descriptors few(5);
  const int newest = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  CHECK(descriptors_left(newest) == 4);
  ::close(newest);
}

TEST_CASE("descriptors: the spare one can be given up once, and taken again") {
  spare_descriptor spare;
  const edge::test::few_descriptors none(0);
  REQUIRE(::open("/dev/null", O_RDONLY | O_CLOEXEC) == -1);
  CHECK(spare.give());
  const int client = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  CHECK(client >= 0);
  spare.take();  // others were quicker
  CHECK_FALSE(spare.give());
  ::close(client);
  spare.take();
  CHECK(spare.give());
}

}  // namespace edge_tests
