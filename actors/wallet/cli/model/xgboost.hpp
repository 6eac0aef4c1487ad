#pragma once

#include <string>
#include <vector>

#include "actors/shared/models/rules/scorer.hpp"

namespace bv::training {

struct imported_model {
  models::definition definition;
  /// Early stopping left trees after the best iteration. They are imported, as `Booster.predict` uses them too.
  bool has_trees_after_best = false;
};

/// Converts the JSON that XGBoost's `save_model` writes. `features` names the model's columns, in order; if it is empty,
/// the file must name them, and if both do, they must agree.
/// Errors: `model_invalid`, and `model_unsupported`, which names what is not supported.
result<imported_model> import_xgboost(std::string json, const std::vector<std::string>& features);

}  // namespace bv::training
