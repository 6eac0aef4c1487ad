#pragma once

#include "actors/shared/models/rules/scorer.hpp"
#include "actors/wallet/cli/model/examples.hpp"

namespace bv::training {

/// Fits a logistic regression. It minimizes the sum of the log losses plus `l2` / 2 times the sum of the squared weights
/// of the standardized features; `l2` must be positive. The same examples give the same definition.
/// Errors: `examples_invalid`, `model_invalid`.
result<models::definition> train_logistic(const example_set& examples, double l2);

}  // namespace bv::training
