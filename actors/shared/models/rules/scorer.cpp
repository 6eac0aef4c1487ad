// Scores with a logistic regression or a sum of trees.
//
// Trees are evaluated as XGBoost evaluates them, so that an imported model keeps its scores: values are compared as
// 32-bit floats, and the leaves are added to the intercept as 32-bit floats, in the order of the trees.
//
// The direction at a node cannot be predicted, so the descent has no branches:
// - Each feature has two slots. A missing value is NaN in one, which is below no threshold, and minus infinity in the
//   other, which is below all. A node reads the slot that sends a missing value its way.
// - A leaf reads a slot that is always minus infinity, and is its own left child.
// - A block of trees descends one level at a time, so that their memory accesses overlap.
#include "actors/shared/models/rules/scorer.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <cmath>
#include <limits>
#include <utility>

namespace bv::models {
namespace {

constexpr std::size_t trees_per_block = 16, slots_max = 1 + 2 * features_max;
constexpr std::uint16_t leaf_slot = 0;
/// Parameters and inputs stay within this range, so no product overflows and no score is NaN.
constexpr double magnitude_max = std::numeric_limits<float>::max();

static_assert(nodes_max <= std::numeric_limits<std::uint16_t>::max());

tl::unexpected<error> invalid_definition(std::string message, std::string field) {
  return model::malformed("model_invalid", std::move(message), std::move(field));
}

bool is_in_range(double number) { return std::abs(number) <= magnitude_max; }

result<void> check_features(const std::vector<std::string>& names) {
  if (names.empty() || names.size() > features_max)
    return invalid_definition("a model needs 1 to 256 features, but this one has " + std::to_string(names.size()),
                              "features");
  for (const auto& name : names) {
    if (name.empty() || name.size() > feature_name_bytes_max)
      return invalid_definition("a feature's name must have 1 to 64 bytes", "features");
    if (std::ranges::count(names, name) > 1)
      return invalid_definition("the feature '" + name + "' is listed twice", "features");
  }
  return {};
}

/// The number of splits on the longest path. The error has no context.
result<std::size_t> checked_depth(const model::tree& tree, std::size_t feature_count) {
  const auto size = tree.left.size();
  if (size == 0 || tree.features.size() != size || tree.thresholds.size() != size || tree.missing_left.size() != size ||
      tree.outputs.size() != size)
    return invalid_definition("the lists of a tree must have the same length, which is at least 1", {});
  std::size_t depth = 0, level_end = 1, next_child = 1;
  for (std::size_t i = 0; i < size; ++i) {
    const auto faulty = [i](const char* why) { return invalid_definition("node " + std::to_string(i) + why, {}); };
    if (i >= next_child) return faulty(" has no parent");
    if (i == level_end) {
      ++depth;
      level_end = next_child;
    }
    if (!is_in_range(tree.outputs[i]) || !is_in_range(tree.thresholds[i])) return faulty(" has a non-finite number");
    if (tree.left[i] == 0) continue;
    if (tree.left[i] != next_child || next_child + 2 > size) return faulty(" breaks the breadth-first order");
    if (tree.features[i] >= feature_count) return faulty(" tests a feature that the model does not have");
    next_child += 2;
  }
  if (depth > tree_depth_max) return invalid_definition("a tree may have a depth of at most 64", {});
  return depth;
}

void fill_slots(const double* values, std::size_t count, float* slots) {
  constexpr float below_all = -std::numeric_limits<float>::infinity();
  slots[leaf_slot] = below_all;
  for (std::size_t i = 0; i < count; ++i) {
    const auto value = static_cast<float>(values[i]);
    slots[2 * i + 1] = value;
    slots[2 * i + 2] = std::isnan(value) ? below_all : value;
  }
}

double linear_term(const definition& regression, std::size_t feature, double value) {
  return std::isnan(value) ? 0 : regression.weights[feature] * (value - regression.means[feature]);
}

}  // namespace

result<void> check_definition(const definition& given) {
  BV_TRY(check_features(given.features));
  const auto weight_count = given.trees.empty() ? given.features.size() : 0;
  if (given.weights.size() != weight_count || given.means.size() != weight_count)
    return invalid_definition("a model needs either trees, or a weight and a mean for each feature", "weights");
  if (!is_in_range(given.intercept) || !std::ranges::all_of(given.weights, is_in_range) ||
      !std::ranges::all_of(given.means, is_in_range))
    return invalid_definition("the intercept, weights and means must be within the range of a 32-bit float", "weights");
  if (given.missing && !is_in_range(given.missing->value))
    return invalid_definition("the missing value must be a finite number", "missing");
  std::size_t node_count = 0;
  for (const auto& tree : given.trees) node_count += tree.left.size();
  if (given.trees.size() > trees_max || node_count > nodes_max)
    return invalid_definition("a model may have 1,000 trees and 60,000 nodes, but this one has " +
                                  std::to_string(given.trees.size()) + " and " + std::to_string(node_count),
                              "trees");
  for (std::size_t i = 0; i < given.trees.size(); ++i)
    if (const auto depth = checked_depth(given.trees[i], given.features.size()); !depth)
      return invalid_definition(depth.error().message, "trees[" + std::to_string(i) + "]");
  return {};
}

std::string digest_of(const definition& given) {
  if (given.missing) return to_hex(sha256(encode(given)));
  return to_hex(sha256(
      encode(model::plain_definition{given.features, given.intercept, given.weights, given.means, given.trees})));
}

result<scorer> scorer::make(definition given) {
  BV_TRY(check_definition(given));
  return scorer(std::move(given));
}

scorer::scorer(definition given) : definition_(std::move(given)) {
  const auto trees = std::exchange(definition_.trees, {});
  for (const auto& tree : trees) {
    if (roots_.size() % trees_per_block == 0) blocks_.push_back({roots_.size(), 0, 0});
    auto& block = blocks_.back();
    ++block.count;
    block.depth = std::max(block.depth, checked_depth(tree, definition_.features.size()).value());
    const auto root = nodes_.size();
    roots_.push_back(static_cast<std::uint16_t>(root));
    for (std::size_t i = 0; i < tree.left.size(); ++i) {
      const auto slot = static_cast<std::uint16_t>(2 * tree.features[i] + (tree.missing_left[i] ? 2 : 1));
      if (tree.left[i] == 0)
        nodes_.push_back({0.0F, leaf_slot, static_cast<std::uint16_t>(root + i)});
      else
        nodes_.push_back({tree.thresholds[i], slot, static_cast<std::uint16_t>(root + tree.left[i])});
    }
    outputs_.insert(outputs_.end(), tree.outputs.begin(), tree.outputs.end());
  }
}

/// Writes the values in the model's order, with NaN for a missing one.
void scorer::gather(const named_features& input, double* values) const {
  const auto count = input.names.size();
  BV_ASSERT(input.values.size() == count, "each feature needs a name and a value");
  constexpr double absent = std::numeric_limits<double>::quiet_NaN();
  const float missing = definition_.missing ? definition_.missing->value : std::numeric_limits<float>::quiet_NaN();
  std::size_t position = 0;
  for (const std::string_view name : definition_.features) {
    if (position >= count || input.names[position] != name)
      position = static_cast<std::size_t>(std::ranges::find(input.names, name) - input.names.begin());
    const bool is_present = position < count && std::isfinite(input.values[position]);
    const double value = is_present ? std::clamp(input.values[position], -magnitude_max, magnitude_max) : absent;
    *values++ = static_cast<float>(value) == missing ? absent : value;
    ++position;
  }
}

// Plain arrays and pointers keep the inner loop free of calls in a build without inlining.
double scorer::sum_trees(const double* values) const {
  float slots[slots_max];
  fill_slots(values, definition_.features.size(), slots);
  const node* const nodes = nodes_.data();
  const float* const outputs = outputs_.data();
  auto sum = static_cast<float>(definition_.intercept);
  for (const auto& block : blocks_) {
    const auto count = block.count;
    const std::uint16_t* const roots = roots_.data() + block.first;
    unsigned positions[trees_per_block];
    for (std::size_t tree = 0; tree < count; ++tree) positions[tree] = roots[tree];
    for (std::size_t level = 0; level < block.depth; ++level)
      for (std::size_t tree = 0; tree < count; ++tree) {
        const node& split = nodes[positions[tree]];
        positions[tree] = split.left + static_cast<unsigned>(!(slots[split.slot] < split.threshold));
      }
    for (std::size_t tree = 0; tree < count; ++tree) sum += outputs[positions[tree]];
  }
  return sum;
}

/// Each split credits its feature with the change of the expected output, as XGBoost's approximate contributions do.
void scorer::attribute_trees(const double* values, double* log_odds) const {
  float slots[slots_max];
  fill_slots(values, definition_.features.size(), slots);
  for (std::size_t position : roots_)
    while (nodes_[position].slot != leaf_slot) {
      const node& split = nodes_[position];
      const auto child = split.left + static_cast<std::size_t>(!(slots[split.slot] < split.threshold));
      log_odds[(split.slot - 1) / 2] += static_cast<double>(outputs_[child]) - outputs_[position];
      position = child;
    }
}

double scorer::score(const named_features& input) const {
  double values[features_max];
  gather(input, values);
  double log_odds = roots_.empty() ? definition_.intercept : sum_trees(values);
  for (std::size_t i = 0; i < definition_.weights.size(); ++i) log_odds += linear_term(definition_, i, values[i]);
  return 1 / (1 + std::exp(-log_odds));
}

std::vector<reason> scorer::reasons(const named_features& input, std::size_t count_max) const {
  double values[features_max];
  gather(input, values);
  std::vector<double> log_odds(definition_.features.size());
  attribute_trees(values, log_odds.data());
  for (std::size_t i = 0; i < definition_.weights.size(); ++i) log_odds[i] = linear_term(definition_, i, values[i]);
  std::vector<reason> strongest;
  while (strongest.size() < count_max) {
    const auto largest = std::ranges::max_element(log_odds);
    if (*largest <= 0) break;
    const auto feature = static_cast<std::size_t>(largest - log_odds.begin());
    strongest.push_back({definition_.features[feature], std::exchange(*largest, 0.0)});
  }
  return strongest;
}

}  // namespace bv::models
