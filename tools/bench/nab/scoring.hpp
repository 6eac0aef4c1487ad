#pragma once

#include <cstddef>
#include <span>
#include <vector>

/// The standard profile of the Numenta Anomaly Benchmark (Lavin and Ahmad, 2015, arXiv:1510.03336).
namespace bv::bench::nab {

/// A labelled anomaly: the rows from `first` through `last`.
struct window {
  std::size_t first = 0, last = 0;
};

struct tally {
  double raw_score = 0;
  std::size_t windows = 0, detected = 0, false_positives = 0;

  tally& operator+=(const tally& other);
  /// 0 for a detector that never reports, 100 for one that reports only the first row of each window.
  [[nodiscard]] double score() const;
};

/// Scores one file. A row is a detection if its score is at least `threshold`. `windows` are in order and disjoint.
tally score_file(std::span<const double> scores, std::span<const window> windows, double threshold);

}  // namespace bv::bench::nab
