#include "actors/shared/models/rules/scorer.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <limits>

#include "runtime/limits.hpp"
#include "runtime/random.hpp"

namespace bv::models {
namespace {

constexpr double no_value = std::numeric_limits<double>::quiet_NaN();
const std::vector<std::string_view> a_and_b{"a", "b"};

double probability_of(double log_odds) { return 1 / (1 + std::exp(-log_odds)); }

double score_of(const definition& given, const std::vector<double>& values,
                const std::vector<std::string_view>& names = a_and_b) {
  return scorer::make(given).value().score({names, values});
}

/// -1 if a < 0.1 or a is missing; otherwise 1 if b < 5, and 4 if not or if b is missing.
definition two_splits() {
  definition forest;
  forest.features = {"a", "b"};
  forest.trees.push_back(
      {{1, 0, 3, 0, 0}, {0, 0, 1, 0, 0}, {0.1F, 0, 5, 0, 0}, {true, false, false, false, false}, {0.5F, -1, 2, 1, 4}});
  return forest;
}

/// Thresholds and inputs are small integers, so that they are often equal.
model::tree random_tree(runtime::random_source& random, std::size_t size_max) {
  model::tree tree;
  for (std::size_t i = 0, size = 1; i < size; ++i) {
    const bool splits = size + 2 <= size_max && random.below(3) > 0;
    tree.left.push_back(static_cast<std::uint16_t>(splits ? size : 0));
    tree.features.push_back(static_cast<std::uint16_t>(random.below(2)));
    tree.thresholds.push_back(static_cast<float>(random.below(5)));
    tree.missing_left.push_back(random.below(2) == 0);
    tree.outputs.push_back(static_cast<float>(random.below(201)) / 100 - 1);
    if (splits) size += 2;
  }
  return tree;
}

double walked_score(const definition& forest, const std::vector<double>& values) {
  float sum = 0;
  for (const auto& tree : forest.trees) {
    std::size_t i = 0;
    while (tree.left.at(i) != 0) {
      const double value = values.at(tree.features[i]);
      const bool goes_left = std::isnan(value) ? tree.missing_left[i] : value < tree.thresholds[i];
      i = tree.left[i] + (goes_left ? 0U : 1U);
    }
    sum += tree.outputs[i];
  }
  return probability_of(sum);
}

}  // namespace

TEST_CASE("scorer: a regression finds its features by name, and a missing one adds nothing") {
  const definition regression{{"a", "b"}, -1, {2.0, -3.0}, {10.0, 1.0}, {}};
  CHECK(score_of(regression, {11, 2}) == probability_of(-2));
  CHECK(score_of(regression, {2, 7, 11}, {"b", "other", "a"}) == probability_of(-2));
  CHECK(score_of(regression, {2.0}, {"b"}) == probability_of(-4));
  CHECK(score_of(regression, {no_value, std::numeric_limits<double>::infinity()}) == probability_of(-1));
  CHECK(score_of(regression, {1e308, 1e308}) == 0);
}

TEST_CASE("scorer: a tree compares 32-bit floats, and sends a missing value its default way") {
  CHECK(score_of(two_splits(), {0.09, 0}) == probability_of(-1));
  CHECK(score_of(two_splits(), {0.1, 0}) == probability_of(1));  // below 0.1F only as a double
  CHECK(score_of(two_splits(), {no_value, 9}) == probability_of(-1));
  CHECK(score_of(two_splits(), {1, no_value}) == probability_of(4));
  CHECK(score_of(two_splits(), {1e300, -1e300}) == probability_of(1));
}

TEST_CASE("scorer: reasons are the features that raised the score, the strongest first") {
  const auto reasons_for = [](const definition& given, const std::vector<double>& values, std::size_t count_max) {
    std::string text;
    for (const auto& found : scorer::make(given).value().reasons({a_and_b, values}, count_max))
      text += found.feature + std::to_string(std::lround(found.log_odds * 10)) + " ";
    return text;
  };
  CHECK(reasons_for(two_splits(), {1, 9}, 3) == "b20 a15 ");
  CHECK(reasons_for(two_splits(), {1, 9}, 1) == "b20 ");
  CHECK(reasons_for(two_splits(), {1, 0}, 3) == "a15 ");
  CHECK(reasons_for(two_splits(), {0, 9}, 3).empty());
  const definition regression{{"a", "b"}, -1, {2.0, -3.0}, {10.0, 1.0}, {}};
  CHECK(reasons_for(regression, {11, 0}, 3) == "b30 a20 ");
}

TEST_CASE("scorer: any forest that is accepted scores as a plain walk does") {
  runtime::random_source random(46);
  for (int round = 0; round < 400; ++round) {
    definition forest;
    forest.features = {"a", "b"};
    forest.trees.resize(1 + random.below(40));
    for (auto& tree : forest.trees) tree = random_tree(random, 41);
    const bool is_damaged = round % 2 == 1;
    auto& left = forest.trees.back().left;
    if (is_damaged) left[random.below(left.size())] = static_cast<std::uint16_t>(random.below(left.size() + 2));
    const auto prepared = scorer::make(forest);
    REQUIRE((prepared.has_value() || is_damaged));
    for (int input = 0; prepared && input < 10; ++input) {
      std::vector<double> values(2);
      for (auto& value : values) value = random.below(4) == 0 ? no_value : static_cast<double>(random.below(5));
      REQUIRE(prepared->score({a_and_b, values}) == walked_score(forest, values));
    }
  }
}

TEST_CASE("scorer: a faulty definition is rejected with its field") {
  const auto field_after = [](void (*damage)(definition&)) {
    auto given = two_splits();
    damage(given);
    const auto checked = check_definition(given);
    return checked ? std::string("accepted") : checked.error().context;
  };
  CHECK(field_after([](definition& given) { given.features[1] = "a"; }) == "features");
  CHECK(field_after([](definition& given) { given.trees.clear(); }) == "weights");
  CHECK(field_after([](definition& given) { given.weights = given.means = {1.0, 1.0}; }) == "weights");
  CHECK(field_after([](definition& given) { given.intercept = no_value; }) == "weights");
  CHECK(field_after([](definition& given) { given.trees.resize(trees_max + 1); }) == "trees");
  CHECK(field_after([](definition& given) { given.trees.emplace_back(); }) == "trees[1]");
  CHECK(field_after([](definition& given) { given.trees[0].left[2] = 2; }) == "trees[0]");
  CHECK(field_after([](definition& given) { given.trees[0].left[2] = 0; }) == "trees[0]");
  CHECK(field_after([](definition& given) { given.trees[0].features[2] = 2; }) == "trees[0]");
  CHECK(field_after([](definition& given) { given.trees[0].outputs[4] = HUGE_VALF; }) == "trees[0]");
}

TEST_CASE("scorer: the largest definition fits in a command") {
  constexpr std::size_t size = nodes_max / trees_max + 1;  // with the most padding
  model::add_version largest;
  largest.note.assign(1200, 'n');
  largest.definition.features.assign(features_max, std::string(feature_name_bytes_max, 'f'));
  const std::vector<std::uint16_t> indexes(size);
  const std::vector<float> numbers(size);
  largest.definition.trees.assign(trees_max, {indexes, indexes, numbers, std::vector<bool>(size), numbers});
  CHECK(model::contract::encode(model::command(largest)).size() < runtime::limits{}.command_size_bytes_max);
}

}  // namespace bv::models
