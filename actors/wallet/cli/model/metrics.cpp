#include "actors/wallet/cli/model/metrics.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace bv::training {

std::vector<double> score_examples(const models::scorer& model, const example_set& examples) {
  const std::vector<std::string_view> names(examples.features.begin(), examples.features.end());
  std::vector<double> scores(examples.size());
  for (std::size_t i = 0; i < scores.size(); ++i) scores[i] = model.score({names, examples.row(i)});
  return scores;
}

result<score_metrics> measure_scores(const std::vector<double>& scores, const std::vector<bool>& labels,
                                     double threshold) {
  constexpr double probability_min = 1e-15;  // keeps the loss of a certain, wrong score finite
  score_metrics metrics;
  BV_ASSIGN(metrics.positives, count_positives(labels));
  const auto count = static_cast<double>(labels.size()), positives = static_cast<double>(metrics.positives);
  std::vector<std::pair<double, bool>> ranked(labels.size());
  for (std::size_t i = 0; i < labels.size(); ++i) {
    ranked[i] = {scores[i], labels[i]};
    metrics.log_loss -= std::log(std::max(labels[i] ? scores[i] : 1 - scores[i], probability_min)) / count;
  }
  std::sort(ranked.rbegin(), ranked.rend());

  // Each group of equal scores adds one point to the ROC curve and one to the precision-recall curve.
  double found = 0;
  for (std::size_t first = 0, end = 0; first < ranked.size(); first = end) {
    double hits = 0;
    for (; end < ranked.size() && ranked[end].first == ranked[first].first; ++end) hits += ranked[end].second ? 1 : 0;
    const double misses = static_cast<double>(end - first) - hits;
    metrics.auc += misses * (found + hits / 2) / (positives * (count - positives));
    found += hits;
    const double precision = found / static_cast<double>(end);
    metrics.average_precision += precision * hits / positives;
    if (ranked[first].first < threshold) continue;
    metrics.flagged = end;
    metrics.precision = precision;
    metrics.recall = found / positives;
  }
  return metrics;
}

}  // namespace bv::training
