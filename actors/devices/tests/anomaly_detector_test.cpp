#include "actors/devices/rules/anomaly_detector.hpp"

#include <doctest/doctest.h>

#include <array>
#include <cmath>
#include <functional>
#include <limits>

#include "runtime/random.hpp"

namespace bv::devices {
namespace {

/// A daily curve at five-minute steps, with noise.
struct noisy_wave {
  double next() { return 20 + 5 * std::sin(++step * 2 * M_PI / 288) + 0.5 * chance.fraction(); }
  int anomalies_in(int points, const std::function<double(double)>& distort = std::identity()) {
    int count = 0;
    while (points-- > 0) count += detector.observe(distort(next())) >= default_anomaly_threshold ? 1 : 0;
    return count;
  }

  runtime::random_source chance{39};
  anomaly_detector detector;
  int step = 0;
};

}  // namespace

TEST_CASE("anomaly detector: a regular series is quiet, and a spike, a shift and a stuck value are reported") {
  noisy_wave wave;
  wave.anomalies_in(600);
  CHECK(wave.anomalies_in(3000) == 0);
  SUBCASE("spike") {
    CHECK(wave.anomalies_in(1, [](double value) { return value + 12; }) == 1);
  }
  SUBCASE("shift") {
    CHECK(wave.anomalies_in(288, [](double value) { return value + 3; }) >= 1);
  }
  SUBCASE("stuck within the usual range") {
    CHECK(wave.anomalies_in(288, [](double) { return 20.0; }) >= 1);
  }
}

TEST_CASE("anomaly detector: it recovers from a wild value, without a false alarm when it forgets it") {
  noisy_wave wave;
  wave.anomalies_in(600);
  CHECK(wave.anomalies_in(1, [](double) { return 1e9; }) == 1);
  wave.anomalies_in(300);
  CHECK(wave.anomalies_in(9000) <= 1);
  CHECK(wave.anomalies_in(1, [](double value) { return value + 12; }) == 1);
}

TEST_CASE("anomaly detector: any finite values give scores from 0 to 1, and the same after saving and loading") {
  using limits = std::numeric_limits<double>;
  constexpr std::array values{0.0, 1.0, -1.0, 1e-300, limits::denorm_min(), limits::max(), limits::lowest()};
  runtime::random_source chance(39);
  for (std::size_t choices = 1; choices <= values.size(); ++choices) {
    anomaly_detector kept, reloaded;
    for (int i = 0; i < 5000; ++i) {
      if (i % 97 == 0) reloaded = anomaly_detector::load(reloaded.save());
      const auto value = values[chance.below(choices)];
      const auto score = kept.observe(value);
      REQUIRE((score >= 0 && score <= 1 && score == reloaded.observe(value)));
    }
    CHECK(kept.save().size() < 6000);
  }
  CHECK(anomaly_detector::load("something else").save() == anomaly_detector().save());
}

}  // namespace bv::devices
