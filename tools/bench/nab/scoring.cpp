#include "tools/bench/nab/scoring.hpp"

#include <algorithm>
#include <cmath>

namespace bv::bench::nab {
namespace {

constexpr double false_positive_weight = 0.11;  // a detection earns at most 1, and a missed window costs 1
constexpr std::size_t learning_percent = 15, learning_rows_max = 750;

/// From almost 1 at the start of a window (-1) through 0 at its end to -1 far behind it. Positions are in widths.
double reward_at(double position) { return position > 3 ? -1 : -std::tanh(2.5 * position); }

double ratio(std::size_t rows, std::size_t width) { return static_cast<double>(rows) / static_cast<double>(width); }

}  // namespace

tally& tally::operator+=(const tally& other) {
  raw_score += other.raw_score;
  windows += other.windows;
  detected += other.detected;
  false_positives += other.false_positives;
  return *this;
}

double tally::score() const { return windows == 0 ? 0 : 50 * (raw_score / static_cast<double>(windows) + 1); }

tally score_file(std::span<const double> scores, std::span<const window> windows, double threshold) {
  const auto unscored = std::min(scores.size() * learning_percent / 100, learning_rows_max);
  tally sum{.windows = windows.size()};
  sum.raw_score = -static_cast<double>(std::ranges::count_if(windows, [&](auto one) { return one.last >= unscored; }));
  const window* rewarded = nullptr;
  for (auto row = unscored; row < scores.size(); ++row) {
    if (scores[row] < threshold) continue;
    const auto next = std::ranges::upper_bound(windows, row, {}, &window::first);
    const auto* const latest = next == windows.begin() ? nullptr : &*std::prev(next);
    if (!latest || row > latest->last) {
      ++sum.false_positives;
      sum.raw_score +=
          false_positive_weight * (latest ? reward_at(ratio(row - latest->last, latest->last - latest->first)) : -1);
    } else if (latest != rewarded) {
      rewarded = latest;
      ++sum.detected;
      sum.raw_score += 1 + reward_at(-ratio(latest->last - row + 1, latest->last - latest->first + 1)) / reward_at(-1);
    }
  }
  return sum;
}

}  // namespace bv::bench::nab
