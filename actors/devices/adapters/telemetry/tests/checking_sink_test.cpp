#include "actors/devices/adapters/telemetry/checking_sink.hpp"

#include <doctest/doctest.h>

using bv::telemetry::arrival_clock;

namespace {

constexpr std::int64_t now_ms = 1'800'000'000'000;

}  // namespace

TEST_CASE("arrival clock: a device that sends too often affects no other device or tenant") {
  arrival_clock clock;
  for (std::int64_t i = 0; i <= 1000; ++i) REQUIRE(clock.next_ms("a", "d", now_ms) == now_ms + i);
  CHECK_FALSE(clock.next_ms("a", "d", now_ms));
  CHECK(clock.next_ms("b", "d", now_ms) == now_ms);
  // They are enough to fill the clock twice, at 1,000 devices per millisecond.
  std::size_t delayed = 0;
  for (std::size_t i = 0; i < 2 * arrival_clock::devices_max; ++i) {
    const auto at_ms = now_ms + static_cast<std::int64_t>(i / 1000);
    delayed += clock.next_ms("a", std::to_string(i), at_ms) != at_ms;
  }
  CHECK(delayed == 0);
  CHECK(clock.next_ms("a", "d", now_ms + 500) == now_ms + 1001);
}

TEST_CASE("arrival clock: a forgotten device does not get the same millisecond again") {
  arrival_clock clock;
  for (std::size_t i = 0; i <= arrival_clock::devices_max; ++i) REQUIRE(clock.next_ms("a", std::to_string(i), now_ms));
  CHECK(clock.next_ms("a", "0", now_ms) == now_ms + 1);
  // Times follow a wall clock that was set back.
  CHECK(clock.next_ms("a", "0", now_ms - 5000) == now_ms - 5000);
  CHECK(clock.next_ms("a", "1", now_ms - 1500) == now_ms - 1500);
}
