#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "actors/shared/models/rules/scorer.hpp"

namespace bv::training {

struct imported_model {
  models::definition definition;
  std::size_t omitted_trees = 0;  ///< those after the best iteration
};

struct import_options {
  /// Also imports the trees after `best_iteration`. `Booster.predict` uses them, and `XGBClassifier` does not.
  bool all_trees = false;
  std::optional<float> missing = {};  ///< XGBoost's parameter, which the file does not contain
};

/// Converts the JSON that XGBoost's `save_model` writes. `features` names the model's columns, in order; if it is empty,
/// the file must name them, and if both do, they must agree.
/// Errors: `model_invalid`, and `model_unsupported`, which names what is not supported.
result<imported_model> import_xgboost(std::string json, const std::vector<std::string>& features,
                                      const import_options& options = {});

}  // namespace bv::training
