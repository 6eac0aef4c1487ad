#pragma once

#include <array>
#include <bitvelocity/toolkit/basics.hpp>
#include <cstddef>
#include <cstdint>

namespace bv::devices {

inline constexpr double default_anomaly_threshold = 0.5;

/// Scores each value of a series by how unfamiliar the series' recent course is. It needs no settings, uses only the
/// order of the values, and has a fixed size.
class anomaly_detector {
 public:
  /// The first values score 0.
  static constexpr std::uint64_t learning_points = 200;

  /// Starts with no history if `saved` is empty or has another format.
  static anomaly_detector load(bytes_view saved);
  [[nodiscard]] bytes save() const;

  /// Learns a finite value and returns its score, from 0 to 1.
  double observe(double value);

 private:
  /// The value, three moving averages of it, and a moving average of its absolute change.
  using features = std::array<double, 5>;

  struct extent {
    features low{}, high{};
  };
  struct prototype {
    features at{};
    std::uint64_t created = 0, used = 0;  ///< values of `points_`
  };

  static constexpr std::uint64_t current_format = 1;
  static constexpr std::size_t prototypes_max = 96;
  /// A prototype or distance counts only after this many points, so that a gradual change adds up.
  static constexpr std::size_t delay_points = 16;

  void begin_period();
  void update_features(double value);
  [[nodiscard]] double overshoot(double value) const;
  [[nodiscard]] features scales() const;
  double learn_features();
  double relative_to_peak(double distance);

  // Saved as they are in memory: all members have 8 bytes, so there is no padding.
  std::uint64_t format_ = current_format;
  std::uint64_t points_ = 0, learning_since_ = 0;
  features now_{};
  extent known_{}, period_{};  ///< of the last two periods, and of the current one
  std::uint64_t prototype_count_ = 0;
  std::array<prototype, prototypes_max> prototypes_{};
  std::array<double, delay_points> recent_distances_{};
  double peak_distance_ = 0, mean_distance_ = 0;
  std::uint64_t quiet_until_ = 0;
  double reported_surprise_ = 0;
};

}  // namespace bv::devices
