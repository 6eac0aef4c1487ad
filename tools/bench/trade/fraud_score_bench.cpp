// One score of 200 trees. Every tree is full, which is the most work for its depth, and the inputs are too many for the
// processor to learn their paths.
#include "tools/bench/trade/fraud_score_bench.hpp"

#include <chrono>
#include <cmath>
#include <limits>

#include "actors/shared/models/rules/scorer.hpp"
#include "runtime/random.hpp"

namespace bv::bench {
namespace {

constexpr std::size_t scored_trees = 200, scored_tree_nodes = 127, scored_features = 20, scored_inputs = 2048;

models::definition random_forest(runtime::random_source& random) {
  models::definition forest;
  for (std::size_t i = 0; i < scored_features; ++i) forest.features.push_back("feature_" + std::to_string(i));
  forest.trees.resize(scored_trees);
  for (auto& tree : forest.trees)
    for (std::size_t i = 0; i < scored_tree_nodes; ++i) {
      tree.left.push_back(static_cast<std::uint16_t>(i < scored_tree_nodes / 2 ? 2 * i + 1 : 0));
      tree.features.push_back(static_cast<std::uint16_t>(random.below(scored_features)));
      tree.thresholds.push_back(static_cast<float>(random.fraction()));
      tree.missing_left.push_back(random.below(2) == 0);
      tree.outputs.push_back(static_cast<float>((random.fraction() - 0.5) / 4));
    }
  return forest;
}

double score_by_plain_walk(const models::definition& forest, std::span<const double> values) {
  float sum = 0;
  for (const auto& tree : forest.trees) {
    std::size_t i = 0;
    while (tree.left[i] != 0) {
      const auto value = static_cast<float>(values[tree.features[i]]);
      const bool goes_left = std::isnan(value) ? tree.missing_left[i] : value < tree.thresholds[i];
      i = tree.left[i] + (goes_left ? 0U : 1U);
    }
    sum += tree.outputs[i];
  }
  return 1 / (1 + std::exp(-static_cast<double>(sum)));
}

/// Scores all inputs at least once, and returns the microseconds per score.
template <class Score>
double time_scores(const std::vector<double>& inputs, double seconds, std::vector<double>& scores, Score score) {
  const auto began = std::chrono::steady_clock::now();
  std::chrono::duration<double, std::micro> elapsed{};
  double count = 0;
  do {
    for (std::size_t i = 0; i < scored_inputs; ++i)
      scores[i] = score(std::span(inputs).subspan(i * scored_features, scored_features));
    count += scored_inputs;
    elapsed = std::chrono::steady_clock::now() - began;
  } while (elapsed.count() < seconds * 1e6);
  return elapsed.count() / count;
}

}  // namespace

result<bench_result> run_fraud_score(const bench_options& options) {
  runtime::random_source random(options.seed);
  const auto forest = random_forest(random);
  BV_ASSIGN(const auto prepared, models::scorer::make(forest));
  const std::vector<std::string_view> names(forest.features.begin(), forest.features.end());
  std::vector<double> inputs(scored_inputs * scored_features), scores(scored_inputs), expected(scored_inputs);
  for (auto& value : inputs)
    value = random.below(20) == 0 ? std::numeric_limits<double>::quiet_NaN() : random.fraction();

  const double score_us = time_scores(inputs, options.seconds / 2, scores, [&](std::span<const double> values) {
    return prepared.score({names, values});
  });
  const double walk_us = time_scores(inputs, options.seconds / 2, expected, [&](std::span<const double> values) {
    return score_by_plain_walk(forest, values);
  });
  if (scores != expected) return check_failed("a score differs from that of the plain walk");
  return bench_result{.name = "fraud-score",
                      .value = score_us,
                      .unit = "us",
                      .reference = "a plain walk of one tree after another",
                      .reference_value = walk_us,
                      .ratio = score_us / walk_us,
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"every score equals that of the plain walk"}};
}

}  // namespace bv::bench
