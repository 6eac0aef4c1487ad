#pragma once

#include <cstddef>
#include <vector>

#include "actors/shared/models/rules/scorer.hpp"
#include "actors/wallet/cli/model/examples.hpp"

namespace bv::training {

/// How well scores predict labels.
struct score_metrics {
  std::size_t positives = 0;
  double auc = 0;                ///< the area under the ROC curve; a tie counts half
  double average_precision = 0;  ///< the precision at each positive's score, averaged
  double log_loss = 0;
  std::size_t flagged = 0;  ///< examples whose score is at least the threshold
  double precision = 0;     ///< of the flagged examples; 0 if there are none
  double recall = 0;
};

/// A score for each example.
std::vector<double> score_examples(const models::scorer& model, const example_set& examples);

/// Takes a probability for each label. Error `examples_invalid` unless both labels occur.
result<score_metrics> measure_scores(const std::vector<double>& scores, const std::vector<bool>& labels,
                                     double threshold);

}  // namespace bv::training
