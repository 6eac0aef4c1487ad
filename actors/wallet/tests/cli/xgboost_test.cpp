// actors/shared/tests/e2e/xgboost_test.py compares with the real library.
#include "actors/wallet/cli/model/xgboost.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "runtime/random.hpp"

namespace bv::training {
namespace {

// Nodes 1 and 2 of the first tree were pruned.
const std::string saved_model = R"({"learner":{"attributes":{"note":"\"NaN\""},"feature_names":["a","b"],
"gradient_booster":{"model":{"gbtree_model_param":{"num_parallel_tree":"1","num_trees":"2"},"trees":[
{"default_left":[1,0,0,0,0],"left_children":[3,-1,-1,-1,-1],"right_children":[4,-1,-1,-1,-1],
"split_conditions":[1E-1,NaN,0E0,-1E0,3E0],"split_indices":[1,2147483647,2147483647,0,0],"split_type":[0,0,0,0,0],
"sum_hessian":[4E0,0E0,0E0,3E0,1E0],"tree_param":{"size_leaf_vector":"1"}},
{"default_left":[false],"left_children":[-1],"right_children":[-1],"split_conditions":[5E-1],"split_indices":[0],
"sum_hessian":[4E0]}]},"name":"gbtree"},
"learner_model_param":{"base_score":"2E-1","num_class":"0","num_feature":"2","num_target":"1"},
"objective":{"name":"binary:logistic"}},"version":[1,7,4]})";

std::string edited_model(std::string_view from, std::string_view to) {
  auto text = saved_model;
  const auto position = text.find(from);
  REQUIRE(position != std::string::npos);
  return text.replace(position, from.size(), to);
}

void expect_import_error(std::string_view from, std::string_view to, std::string_view code, std::string_view words) {
  const auto imported = import_xgboost(edited_model(from, to), {});
  REQUIRE_FALSE(imported.has_value());
  INFO(describe(imported.error()));
  CHECK(imported.error().code == std::string(code));
  CHECK(imported.error().message.find(words) != std::string::npos);
}

}  // namespace

TEST_CASE("xgboost: the nodes in use are imported, with their expected outputs") {
  const auto imported = import_xgboost(saved_model, {}).value();
  const models::model::tree split{{1, 0, 0}, {1, 0, 0}, {0.1F, 0, 0}, {true, false, false}, {0, -1, 3}};
  REQUIRE(imported.definition.trees.size() == 2);
  CHECK((imported.definition.trees[0] == split));
  CHECK(imported.definition.trees[1].outputs.front() == 0.5F);
  CHECK(imported.definition.intercept == doctest::Approx(std::log(0.25)));
  CHECK(imported.definition.features.back() == "b");
  CHECK(imported.omitted_trees == 0);
}

TEST_CASE("xgboost: the forms of other versions are read") {
  const auto usual = import_xgboost(saved_model, {}).value().definition;
  CHECK((import_xgboost(edited_model(R"("2E-1")", R"("[2E-1]")"), {}).value().definition == usual));
  CHECK((import_xgboost(edited_model(R"(["a","b"])", "[]"), usual.features).value().definition == usual));
  CHECK(import_xgboost(edited_model("[1E-1", "[-Infinity"), {}).value().definition.trees[0].thresholds[0] < -3e38);
}

TEST_CASE("xgboost: the trees after the best iteration are omitted, unless all are asked for") {
  const auto stopped = edited_model(R"("note")", R"("best_iteration":"0","note")");
  const auto imported = import_xgboost(stopped, {}).value();
  CHECK(imported.definition.trees.size() == 1);
  CHECK(imported.omitted_trees == 1);
  CHECK(import_xgboost(stopped, {}, {.all_trees = true}).value().definition.trees.size() == 2);
  expect_import_error(R"("note")", R"("best_iteration":"2","note")", "model_invalid", "--all-trees");
  expect_import_error(R"("note")", R"("best_iteration":"x","note")", "model_invalid", "--all-trees");
}

TEST_CASE("xgboost: the value that stood for a missing one in training takes the default direction") {
  const std::vector<std::string_view> names{"a", "b"};
  const auto score = [&](const import_options& options, double value) {
    const std::vector<double> values{1, value};
    return models::scorer::make(import_xgboost(saved_model, {}, options).value().definition)
        .value()
        .score({names, values});
  };
  const double absent = score({}, std::nan(""));
  CHECK(score({}, 7) > absent);
  CHECK(score({.missing = 7}, 7) == absent);
  CHECK(score({.missing = 7}, 8) > absent);
  CHECK_FALSE(import_xgboost(saved_model, {}, {.missing = std::nanf("")}).value().definition.missing.has_value());
}

TEST_CASE("xgboost: given names must agree with those in the file") {
  const std::vector<std::string> same{"a", "b"}, swapped{"b", "a"};
  CHECK(import_xgboost(saved_model, same).has_value());
  CHECK(import_xgboost(saved_model, swapped).error().message.ends_with("a, b"));
}

TEST_CASE("xgboost: what is not supported is named") {
  constexpr std::string_view code = "model_unsupported";
  expect_import_error(R"("gbtree")", R"("dart")", code, "dart");
  expect_import_error(R"("gbtree")", R"("gblinear")", code, "gblinear");
  expect_import_error(R"("gbtree")", R"("gbtree","weight_drop":[1E0,5E-1])", code, "dart");
  expect_import_error("binary:logistic", "binary:logitraw", code, "binary:logitraw");
  expect_import_error(R"("num_target":"1")", R"("num_target":"2")", code, "targets");
  expect_import_error(R"("size_leaf_vector":"1")", R"("size_leaf_vector":"2")", code, "vector leaves");
  expect_import_error(R"("split_type":[0)", R"("split_type":[1)", code, "categorical");
}

TEST_CASE("xgboost: a faulty file is rejected with the reason") {
  constexpr std::string_view code = "model_invalid";
  expect_import_error("{", "{L", code, "ends in .json");
  expect_import_error("learner", "nodes", code, "save_model");
  expect_import_error(R"(["a","b"])", "[]", code, "--features");
  expect_import_error(R"(["a","b"])", R"(["a"])", code, "num_feature");
  expect_import_error("2E-1", "1E0", code, "base_score");
  expect_import_error("[3,-1", "[0,-1", code, "another parent");
  expect_import_error("[3,-1", "[5,-1", code, "does not exist");
  expect_import_error("[1,2147483647", "[2,2147483647", code, "feature");
  expect_import_error("[5E-1]", "[NaN]", code, "finite");
  expect_import_error("[5E-1]", "[5E-1,1]", code, "length");
  expect_import_error(R"("num_trees":"2")", R"("num_trees":"3")", code, "num_trees");
}

TEST_CASE("xgboost: a file with random changes is rejected or gives a probability") {
  constexpr std::string_view characters = "0123456789-E,[]{}\"\\N";
  const std::vector<std::string_view> names{"a", "b"};
  const std::vector<double> values{1, 2};
  runtime::random_source random(46);
  for (int round = 0; round < 3000; ++round) {
    auto text = saved_model;
    for (auto changes = 1 + random.below(3); changes > 0; --changes)
      text[random.below(text.size())] = characters[random.below(characters.size())];
    const auto imported = import_xgboost(text, {});
    if (!imported) continue;
    const double score = models::scorer::make(imported->definition).value().score({names, values});
    REQUIRE((score >= 0 && score <= 1));
  }
}

}  // namespace bv::training
