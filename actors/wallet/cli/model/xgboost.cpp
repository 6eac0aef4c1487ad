// XGBoost's JSON model format (doc/model.schema, src/learner.cc and src/predictor/predict_fn.h in dmlc/xgboost).
//
// - Parameters are strings. `base_score` is a probability, written as "5E-1" or, in newer versions, as "[5E-1]".
// - A tree is a set of arrays by node ID. A leaf has the left child -1 and its value in `split_conditions`.
// - Pruning leaves unused nodes in the arrays, so only those that the root leads to are read.
// - Dart's tree weights are in `weight_drop`, which newer versions write for a booster named gbtree.
#include "actors/wallet/cli/model/xgboost.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/contract.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <charconv>
#include <cmath>
#include <initializer_list>
#include <limits>
#include <optional>
#include <utility>

namespace bv::training {
namespace {

using schema::json_node;
using json_path = std::initializer_list<std::string_view>;

constexpr double float_max = std::numeric_limits<float>::max();

tl::unexpected<error> invalid_model(std::string message) {
  return failure(error_kind::invalid, "model_invalid", std::move(message));
}
tl::unexpected<error> unsupported_model(const std::string& what, const char* remedy) {
  return failure(error_kind::invalid, "model_unsupported", what + " is not supported; " + remedy);
}

/// XGBoost writes NaN and Infinity, which JSON lacks. The replacements have the same length, so errors keep their place.
void replace_special_numbers(std::string& json) {
  bool in_string = false;
  for (std::size_t i = 0; i < json.size(); ++i) {
    if (json[i] == '"') {
      in_string = !in_string;
    } else if (in_string) {
      if (json[i] == '\\') ++i;
    } else if (json[i] == 'N' && json.compare(i, 3, "NaN") == 0) {
      json.replace(i, 3, "[ ]");
    } else if (json[i] == 'I' && json.compare(i, 8, "Infinity") == 0) {
      json.replace(i, 8, "100.0e37");
    }
  }
}

/// A null without children if there is no such member.
const json_node& member_at(const json_node& from, json_path path) {
  static const json_node absent{};
  const json_node* current = &from;
  for (const auto name : path) {
    current = schema::find_member(*current, name);
    if (!current) return absent;
  }
  return *current;
}

/// Empty unless the member is a string.
std::string parameter_at(const json_node& from, json_path path) { return std::string(member_at(from, path).text); }

std::optional<float> parse_parameter(std::string_view text) {
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  float number = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (problem != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

float number_at(const json_node& from, json_path path, float otherwise) {
  return parse_parameter(member_at(from, path).text).value_or(otherwise);
}

/// A boolean is 0 or 1, and anything else that is not a number is NaN.
std::vector<double> numbers_of(const json_node& tree, std::string_view name) {
  std::vector<double> numbers;
  for (const auto& element : schema::children_of(member_at(tree, {name}))) switch (element.of) {
      case json_node::type::boolean: numbers.push_back(element.truth ? 1 : 0); break;
      case json_node::type::integer: numbers.push_back(static_cast<double>(element.integer)); break;
      case json_node::type::real: numbers.push_back(element.real); break;
      default: numbers.push_back(std::numeric_limits<double>::quiet_NaN());
    }
  return numbers;
}

bool is_index_below(double number, std::size_t count) {
  return number >= 0 && number < static_cast<double>(count) && number == std::floor(number);
}

struct stored_tree {
  explicit stored_tree(const json_node& tree)
      : left(numbers_of(tree, "left_children")),
        right(numbers_of(tree, "right_children")),
        features(numbers_of(tree, "split_indices")),
        conditions(numbers_of(tree, "split_conditions")),
        default_left(numbers_of(tree, "default_left")),
        hessians(numbers_of(tree, "sum_hessian")),
        split_types(numbers_of(tree, "split_type")) {
    if (split_types.empty()) split_types.resize(left.size());
  }

  [[nodiscard]] bool is_complete() const {
    for (const auto* list : {&right, &features, &conditions, &default_left, &hessians, &split_types})
      if (list->size() != left.size()) return false;
    return !left.empty();
  }
  [[nodiscard]] bool is_leaf(std::size_t id) const { return left[id] == -1; }

  std::vector<double> left, right, features, conditions, default_left, hessians, split_types;
};

/// The IDs of the nodes that the root leads to, breadth first, after checking each of them.
result<std::vector<std::size_t>> checked_node_order(const stored_tree& stored, std::size_t feature_count) {
  std::vector<std::size_t> order{0};
  std::vector<bool> is_listed(stored.left.size());
  is_listed[0] = true;
  for (std::size_t i = 0; i < order.size(); ++i) {
    const auto id = order[i];
    const auto faulty = [id](const char* why) { return invalid_model("node " + std::to_string(id) + why); };
    if (stored.is_leaf(id)) {
      if (!(std::abs(stored.conditions[id]) <= float_max)) return faulty(" has no finite value");
      continue;
    }
    if (stored.split_types[id] != 0)
      return unsupported_model("a categorical split", "encode categories as numbers, without enable_categorical");
    if (std::isnan(stored.conditions[id]) || !is_index_below(stored.default_left[id], 2))
      return faulty(" has no valid split condition");
    if (!is_index_below(stored.features[id], feature_count)) return faulty(" tests a feature that the model lacks");
    for (const double child : {stored.left[id], stored.right[id]}) {
      if (!is_index_below(child, is_listed.size()) || is_listed[static_cast<std::size_t>(child)])
        return faulty(" has a child that does not exist or has another parent");
      order.push_back(static_cast<std::size_t>(child));
      is_listed[order.back()] = true;
    }
  }
  if (order.size() > models::nodes_max) return invalid_model("a model may have at most 60,000 nodes");
  return order;
}

result<models::model::tree> convert_tree(const json_node& source, std::size_t feature_count) {
  if (number_at(source, {"tree_param", "size_leaf_vector"}, 0) > 1)
    return unsupported_model("a tree with vector leaves", "train on one label");
  const stored_tree stored(source);
  if (!stored.is_complete()) return invalid_model("the arrays of a tree are missing or differ in length");
  BV_ASSIGN(const auto order, checked_node_order(stored, feature_count));

  models::model::tree tree;
  std::size_t next_child = 1;
  for (const auto id : order) {
    const bool is_leaf = stored.is_leaf(id);
    const auto condition = static_cast<float>(std::clamp(stored.conditions[id], -float_max, float_max));
    tree.left.push_back(static_cast<std::uint16_t>(is_leaf ? 0 : next_child));
    tree.features.push_back(static_cast<std::uint16_t>(is_leaf ? 0 : stored.features[id]));
    tree.thresholds.push_back(is_leaf ? 0 : condition);
    tree.missing_left.push_back(!is_leaf && stored.default_left[id] == 1);
    tree.outputs.push_back(is_leaf ? condition : 0);
    if (!is_leaf) next_child += 2;
  }
  // A split's expected output weighs its children by their share of the training data's hessian.
  for (auto i = order.size(); i-- > 0;) {
    const std::size_t left = tree.left[i];
    if (left == 0) continue;
    auto share = stored.hessians[order[left]] / (stored.hessians[order[left]] + stored.hessians[order[left + 1]]);
    if (std::isnan(share) || share < 0 || share > 1) share = 0.5;
    tree.outputs[i] = static_cast<float>(share * tree.outputs[left] + (1 - share) * tree.outputs[left + 1]);
  }
  return tree;
}

result<void> check_supported(const json_node& learner) {
  const auto& booster = member_at(learner, {"gradient_booster"});
  const auto booster_name = parameter_at(booster, {"name"}), objective = parameter_at(learner, {"objective", "name"});
  if (booster_name.empty() || objective.empty())
    return invalid_model("this is not an XGBoost model; write the file with save_model, and not with dump_model");
  if (booster_name != "gbtree") return unsupported_model("the booster " + booster_name, "train with gbtree");
  if (member_at(booster, {"weight_drop"}).children > 0 || member_at(booster, {"model", "weight_drop"}).children > 0)
    return unsupported_model("dropout (dart)", "train without rate_drop and one_drop");
  if (objective != "binary:logistic" && objective != "reg:logistic")
    return unsupported_model("the objective " + objective, "train with binary:logistic");
  if (number_at(learner, {"learner_model_param", "num_class"}, 0) > 1 ||
      number_at(learner, {"learner_model_param", "num_target"}, 1) > 1)
    return unsupported_model("a model with several classes or targets", "train on one label");
  return {};
}

result<std::vector<std::string>> feature_names(const json_node& learner, std::vector<std::string> names) {
  std::vector<std::string> saved;
  for (const auto& name : schema::children_of(member_at(learner, {"feature_names"}))) saved.emplace_back(name.text);
  if (names.empty()) names = saved;
  if (!saved.empty() && names != saved)
    return invalid_model("--features differs from the names in the file, which are " + join(saved, ", "));
  if (names.empty()) return invalid_model("the file does not name its features; list them in order with --features");
  const auto expected = parameter_at(learner, {"learner_model_param", "num_feature"});
  if (expected != std::to_string(names.size()))
    return invalid_model("num_feature is '" + expected + "', but " + std::to_string(names.size()) + " are named");
  return names;
}

/// The number of trees up to and including the best iteration, which early stopping records. Otherwise all.
result<std::size_t> trees_until_best(const json_node& learner, std::size_t tree_count) {
  const auto recorded = parameter_at(learner, {"attributes", "best_iteration"});
  if (recorded.empty()) return tree_count;
  const double best = parse_parameter(recorded).value_or(-1);
  const double parallel =
      number_at(learner, {"gradient_booster", "model", "gbtree_model_param", "num_parallel_tree"}, 1);
  const double count = (best + 1) * parallel;
  if (!is_index_below(best, tree_count) || !is_index_below(count - 1, tree_count))
    return invalid_model("best_iteration is '" + recorded + "', which is no iteration of the model; pass --all-trees");
  return static_cast<std::size_t>(count);
}

}  // namespace

result<imported_model> import_xgboost(std::string json, const std::vector<std::string>& features,
                                      const import_options& options) {
  replace_special_numbers(json);
  const auto tape = schema::json_tape::parse(json);
  if (!tape)
    return invalid_model(tape.error().message + " at " + tape.error().context +
                         "; XGBoost writes JSON if the file's name ends in .json");
  const auto& learner = member_at(tape->root(), {"learner"});
  BV_TRY(check_supported(learner));

  imported_model imported;
  auto& definition = imported.definition;
  BV_ASSIGN(definition.features, feature_names(learner, features));
  const float base_score = number_at(learner, {"learner_model_param", "base_score"}, 0);
  if (!(base_score > 0 && base_score < 1)) return invalid_model("base_score must be one number between 0 and 1");
  definition.intercept = -std::log(1.0F / base_score - 1.0F);  // in 32 bits, as in XGBoost

  const auto& ensemble = member_at(learner, {"gradient_booster", "model"});
  const auto& trees = member_at(ensemble, {"trees"});
  const std::size_t tree_count = trees.children;
  if (tree_count == 0 || number_at(ensemble, {"gbtree_model_param", "num_trees"}, 0) != static_cast<float>(tree_count))
    return invalid_model("the model has no trees, or not as many as num_trees says");
  BV_ASSIGN(const auto used_count,
            options.all_trees ? result<std::size_t>(tree_count) : trees_until_best(learner, tree_count));
  imported.omitted_trees = tree_count - used_count;
  for (const auto& source : schema::children_of(trees)) {
    if (definition.trees.size() == used_count) break;
    auto tree = convert_tree(source, definition.features.size());
    if (!tree) {
      tree.error().context = "trees[" + std::to_string(definition.trees.size()) + "]";
      return failure(tree.error());
    }
    definition.trees.push_back(std::move(*tree));
  }
  if (options.missing && !std::isnan(*options.missing))
    definition.missing = models::model::missing_value{*options.missing};
  BV_TRY(models::check_definition(definition));
  return imported;
}

}  // namespace bv::training
