// A nearest-neighbour novelty detector. Each value updates five features, which are scaled by their ranges. The detector
// remembers a bounded set of feature vectors as prototypes, and measures the distance to the nearest. A value's surprise
// is the greater of
//
//   - that distance, relative to the recent peak and mean, so that a series that is always irregular stays quiet, and
//   - how far the value lies outside the range of the earlier values.
//
// It uses only +, -, *, / and the square root, whose results IEEE 754 defines exactly.
//
// The constants were chosen on the tuning half of NAB (docs/apps/devices.md). A change needs a new `current_format`.

#include "actors/devices/rules/anomaly_detector.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <span>
#include <type_traits>
#include <utility>

namespace bv::devices {
namespace {

constexpr std::size_t value_feature = 0, change_feature = 4;
constexpr std::array<double, 5> averaged_points{1, 4, 16, 64, 16}, feature_weights{0.5, 1, 2, 2, 0.5};

/// Ranges cover the last one to two periods, so that one wild value is forgotten.
constexpr std::uint64_t period_points = 4096;
/// Features farther than this from every prototype become one. In a noisy series the radius grows with the mean
/// distance, so that the prototypes are not all replaced within a few points.
constexpr double prototype_radius = 0.12, radius_per_mean = 2;
constexpr double peak_decay = 0.999, peak_floor = 0.1, mean_weight = 2;
/// A value that exceeds the range by this share has the surprise 1.
constexpr double overshoot_unit = 0.1;
/// The surprise whose score is the default threshold.
constexpr double anomalous_surprise = 0.6;
/// After an anomaly, scores are 0 for this many points, unless the surprise grows by `escalation`.
constexpr std::uint64_t quiet_points = 100;
constexpr double escalation = 3;
/// These keep every intermediate result finite.
constexpr double magnitude_max = 1e50, range_min = 1e-50;

}  // namespace

static_assert(std::is_trivially_copyable_v<anomaly_detector> && std::endian::native == std::endian::little);

anomaly_detector anomaly_detector::load(bytes_view saved) {
  anomaly_detector loaded;
  if (saved.size() == sizeof loaded) std::memcpy(&loaded, saved.data(), sizeof loaded);
  return loaded.format_ == current_format && loaded.prototype_count_ <= prototypes_max ? loaded : anomaly_detector();
}

bytes anomaly_detector::save() const { return {reinterpret_cast<const char*>(this), sizeof *this}; }

/// If the range shrinks much, the prototypes are too coarse for the new scale, and learning starts again.
void anomaly_detector::begin_period() {
  const auto range = [](const extent& seen) { return seen.high[value_feature] - seen.low[value_feature]; };
  if (range(period_) < range(known_) / 4) {
    learning_since_ = points_;
    prototype_count_ = 0;
    peak_distance_ = mean_distance_ = 0;
  }
  known_ = period_;
  period_ = {now_, now_};
}

void anomaly_detector::update_features(double value) {
  const auto change = std::fabs(value - now_[value_feature]);
  for (std::size_t i = 0; i < now_.size(); ++i) {
    const auto span = std::min(averaged_points[i], static_cast<double>(points_ + 1));
    now_[i] = i == value_feature ? value : now_[i] + ((i == change_feature ? change : value) - now_[i]) / span;
    for (auto* const seen : {&known_, &period_}) {
      seen->low[i] = std::min(seen->low[i], now_[i]);
      seen->high[i] = std::max(seen->high[i], now_[i]);
    }
  }
}

/// As a share of the range; 1 for the first change of a constant series.
double anomaly_detector::overshoot(double value) const {
  const auto low = known_.low[value_feature], high = known_.high[value_feature];
  const auto beyond = std::max({value - high, low - value, 0.0});
  if (high - low > range_min) return beyond / (high - low);
  return beyond > range_min ? 1 : 0;
}

anomaly_detector::features anomaly_detector::scales() const {
  features scale{};
  const auto value_range = known_.high[value_feature] - known_.low[value_feature];
  if (value_range <= range_min) return scale;
  // An average that has almost no range would magnify rounding errors.
  for (std::size_t i = 0; i < scale.size(); ++i)
    scale[i] = feature_weights[i] / std::max(known_.high[i] - known_.low[i], value_range / 1000);
  return scale;
}

/// Returns the distance to the nearest prototype that is old enough; 0 if there is none.
double anomaly_detector::learn_features() {
  constexpr auto none = std::numeric_limits<double>::infinity();
  const auto scale = scales();
  const std::span known(prototypes_.data(), prototype_count_);
  prototype* nearest = nullptr;
  double nearest_square = none, nearest_old_square = none;
  for (auto& candidate : known) {
    double square = 0;
    for (std::size_t i = 0; i < now_.size(); ++i) {
      const auto difference = (now_[i] - candidate.at[i]) * scale[i];
      square += difference * difference;
    }
    if (points_ - candidate.created > delay_points) nearest_old_square = std::min(nearest_old_square, square);
    if (square >= nearest_square) continue;
    nearest_square = square;
    nearest = &candidate;
  }
  const auto radius = std::max(prototype_radius, radius_per_mean * mean_distance_);
  if (nearest && nearest_square <= radius * radius)
    nearest->used = points_;
  else if (prototype_count_ < prototypes_max)
    prototypes_[prototype_count_++] = {now_, points_, points_};
  else
    *std::ranges::min_element(known, {}, &prototype::used) = {now_, points_, points_};
  return nearest_old_square == none ? 0 : std::sqrt(nearest_old_square);
}

double anomaly_detector::relative_to_peak(double distance) {
  const auto relative = distance / (peak_distance_ + mean_weight * mean_distance_ + peak_floor);
  const auto delayed = std::exchange(recent_distances_[points_ % delay_points], distance);
  peak_distance_ *= peak_decay;
  mean_distance_ += (delayed - mean_distance_) / static_cast<double>(learning_points);
  if (points_ - learning_since_ >= learning_points / 2 + delay_points)
    peak_distance_ = std::max(peak_distance_, delayed);
  return relative;
}

double anomaly_detector::observe(double value) {
  value = std::clamp(value, -magnitude_max, magnitude_max);
  if (points_ == 0) {
    now_ = {value, value, value, value, 0};
    known_ = period_ = {now_, now_};
  }
  if (points_ % period_points == 0) begin_period();
  const auto outside = overshoot(value) / overshoot_unit;
  update_features(value);
  const auto surprise = std::max(outside, relative_to_peak(learn_features()));
  if (points_++ - learning_since_ < learning_points) return 0;
  if (points_ <= quiet_until_ && surprise < escalation * reported_surprise_) return 0;
  if (surprise >= anomalous_surprise) {
    quiet_until_ = points_ + quiet_points;
    reported_surprise_ = surprise;
  }
  return surprise / (surprise + anomalous_surprise);
}

}  // namespace bv::devices
