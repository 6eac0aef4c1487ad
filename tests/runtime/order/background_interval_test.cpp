#include "runtime/order/background_interval.hpp"

#include <doctest/doctest.h>

namespace bv::runtime {
namespace {

using namespace std::chrono_literals;

TEST_CASE("background interval: it grows with each node that lacks a shard, up to half a second") {
  CHECK(background_interval_for(2, 3) == 50ms);
  CHECK(background_interval_for(7, 7) == 50ms);
  CHECK(background_interval_for(7, 3) == 250ms);
  CHECK(background_interval_for(27, 3) == 500ms);
}

}  // namespace
}  // namespace bv::runtime
