#include <doctest/doctest.h>

#include <array>
#include <bitvelocity/stamp.hpp>
#include <set>

#include "runtime/random.hpp"

namespace bv {

TEST_CASE("stamp: the stored form is the time and the region in hexadecimal") {
  CHECK(next_stamp("", timestamp{0x1234}, 0xab) == "000000000000123400ab");
  CHECK(next_stamp("000000000000123400ab", timestamp{5}) == "00000000000012350000");
  CHECK(time_of_stamp("000000000000123400ab") == timestamp{0x1234});
}

TEST_CASE("stamp: other texts count as no stamp") {
  for (const auto* text : {"", "12", "000000000000123400AB", "800000000000123400ab", "-00000000000123400ab"}) {
    CAPTURE(text);
    CHECK_FALSE(is_stamp(text));
    CHECK(next_stamp(text, timestamp{7}) == "00000000000000070000");
  }
  CHECK(is_stamp(next_stamp("7fffffffffffffffffff", timestamp{7})));
  CHECK(is_stamp(next_stamp("", timestamp{-7})));
}

TEST_CASE("stamp: with drifting clocks and merges, stamps are unique, follow their causes and stay near the time") {
  constexpr int steps = 500;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    std::array<std::string, 3> greatest;
    std::array<timestamp, 3> clocks{{{100'000}, {100'000}, {100'000}}};
    timestamp latest_clock;
    std::set<std::string> issued;
    for (int step = 0; step < steps; ++step) {
      const auto region = static_cast<std::uint16_t>(random.below(3));
      auto& clock = clocks.at(region);
      auto& previous = greatest.at(region);
      clock.ns += static_cast<std::int64_t>(random.below(9)) - 3;
      latest_clock = std::max(latest_clock, clock);
      if (random.below(4) == 0) previous = std::max(previous, greatest.at(random.below(3)));
      const auto stamp = next_stamp(previous, clock, region);
      REQUIRE(is_stamp(stamp));
      REQUIRE(stamp > previous);
      REQUIRE(issued.insert(stamp).second);
      REQUIRE(time_of_stamp(stamp) >= clock);
      REQUIRE(time_of_stamp(stamp).ns <= latest_clock.ns + step);
      if (clock > time_of_stamp(previous)) REQUIRE(time_of_stamp(stamp) == clock);
      previous = stamp;
    }
  }
}

}  // namespace bv
