#include "base/backoff.hpp"

#include <doctest/doctest.h>

#include <random>

TEST_CASE("backoff: delays double up to the limit, and jitter takes off at most half") {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const bv::backoff delays{.first = bv::duration(random() >> 34U),
                             .longest = bv::duration(random() >> (2 + seed % 40))};
    auto expected = std::min(delays.first, delays.longest);
    for (std::uint64_t failures = 1; failures < 70; ++failures, expected = std::min(2 * expected, delays.longest)) {
      REQUIRE(delays.after(failures).count() == expected.count());
      const auto drawn = bv::jittered(expected, random());
      REQUIRE(drawn.count() == std::clamp(drawn, expected / 2, expected).count());
    }
  }
  static_assert(bv::backoff{bv::duration{1}, bv::duration::max()}.after(UINT64_MAX) == bv::duration::max());
  static_assert(bv::jittered(std::chrono::seconds{1}, UINT64_MAX) < std::chrono::milliseconds{501});
}
