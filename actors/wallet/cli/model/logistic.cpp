// Logistic regression by Newton's method. The penalty makes the objective strictly convex, so there is one minimum even
// if features repeat each other or separate the labels. With few features, about ten passes reach it, and there is no
// learning rate to choose.
#include "actors/wallet/cli/model/logistic.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace bv::training {
namespace {

using coefficients = std::vector<double>;

constexpr int newton_steps_max = 100, step_halvings_max = 40;
/// Training ends when a step would lower the objective by less.
constexpr double improvement_min = 1e-9;
/// A feature whose deviation is a smaller part of its mean varies only by rounding.
constexpr double relative_deviation_min = 1e-9;
constexpr double pivot_min = 1e-12;

/// The examples with standardized features, and a last column of ones for the intercept. A missing value is 0.
struct design_matrix {
  std::size_t width = 0;
  std::vector<double> cells;          ///< row by row
  std::vector<double> means, scales;  ///< cell = (value - mean) * scale; the scale of a constant feature is 0
};

std::pair<double, double> mean_and_scale(const example_set& examples, std::size_t feature) {
  double count = 0, mean = 0, squares = 0;
  for (std::size_t i = 0; i < examples.size(); ++i) {
    const double value = examples.row(i)[feature];
    if (std::isnan(value)) continue;
    const double distance = value - mean;
    mean += distance / ++count;
    squares += distance * (value - mean);
  }
  const double deviation = std::sqrt(squares / std::max(count, 1.0));
  return {mean, deviation > relative_deviation_min * std::abs(mean) ? 1 / deviation : 0.0};
}

design_matrix standardize(const example_set& examples) {
  design_matrix design;
  design.width = examples.features.size() + 1;
  for (std::size_t j = 0; j < examples.features.size(); ++j) {
    const auto [mean, scale] = mean_and_scale(examples, j);
    design.means.push_back(mean);
    design.scales.push_back(scale);
  }
  design.cells.reserve(examples.size() * design.width);
  for (std::size_t i = 0; i < examples.size(); ++i) {
    const auto values = examples.row(i);
    for (std::size_t j = 0; j < values.size(); ++j)
      design.cells.push_back(std::isnan(values[j]) ? 0.0 : (values[j] - design.means[j]) * design.scales[j]);
    design.cells.push_back(1);
  }
  return design;
}

double dot_product(const double* left, const double* right, std::size_t count) {
  double sum = 0;
  for (std::size_t i = 0; i < count; ++i) sum += left[i] * right[i];
  return sum;
}

/// Solves `matrix` * x = `right` by Cholesky decomposition. Only the matrix's lower triangle is read.
coefficients solve_symmetric(std::vector<double> matrix, coefficients right) {
  const auto size = right.size();
  const auto row = [&](std::size_t i) { return matrix.data() + i * size; };
  for (std::size_t i = 0; i < size; ++i) {
    for (std::size_t j = 0; j < i; ++j) row(i)[j] = (row(i)[j] - dot_product(row(i), row(j), j)) / row(j)[j];
    row(i)[i] = std::sqrt(std::max(row(i)[i] - dot_product(row(i), row(i), i), pivot_min));
    right[i] = (right[i] - dot_product(row(i), right.data(), i)) / row(i)[i];
  }
  for (std::size_t i = size; i-- > 0;) {
    right[i] /= row(i)[i];
    for (std::size_t j = 0; j < i; ++j) right[j] -= row(i)[j] * right[i];
  }
  return right;
}

struct regression_problem {
  const design_matrix& design;
  const std::vector<bool>& labels;
  double l2;

  [[nodiscard]] double objective(const coefficients& weights) const {
    double sum = l2 / 2 * dot_product(weights.data(), weights.data(), design.width - 1);
    for (std::size_t i = 0; i < labels.size(); ++i) {
      const double log_odds = dot_product(&design.cells[i * design.width], weights.data(), design.width);
      const double against_label = labels[i] ? -log_odds : log_odds;
      sum += std::max(against_label, 0.0) + std::log1p(std::exp(-std::abs(against_label)));
    }
    return sum;
  }

  /// The step to subtract from the weights, and the improvement that it would give if the objective were quadratic.
  [[nodiscard]] std::pair<coefficients, double> newton_step(const coefficients& weights) const {
    const auto width = design.width;
    coefficients gradient(width);
    std::vector<double> hessian(width * width);
    for (std::size_t j = 0; j + 1 < width; ++j) {
      gradient[j] = l2 * weights[j];
      hessian[j * width + j] = l2;
    }
    for (std::size_t i = 0; i < labels.size(); ++i) {
      const double* const cells = &design.cells[i * width];
      const double probability = 1 / (1 + std::exp(-dot_product(cells, weights.data(), width)));
      const double residual = probability - (labels[i] ? 1 : 0);
      for (std::size_t j = 0; j < width; ++j) {
        gradient[j] += residual * cells[j];
        const double curvature = probability * (1 - probability) * cells[j];
        double* const sums = &hessian[j * width];
        for (std::size_t k = 0; k <= j; ++k) sums[k] += curvature * cells[k];
      }
    }
    const auto step = solve_symmetric(std::move(hessian), gradient);
    return {step, dot_product(step.data(), gradient.data(), width) / 2};
  }

  /// Takes the step, or the largest half, quarter and so on that lowers the objective. False at the minimum.
  bool improve(coefficients& weights) const {
    const auto [step, improvement] = newton_step(weights);
    if (improvement < improvement_min) return false;
    const double before = objective(weights);
    for (int halvings = 0; halvings < step_halvings_max; ++halvings) {
      auto moved = weights;
      for (std::size_t j = 0; j < moved.size(); ++j) moved[j] -= std::ldexp(step[j], -halvings);
      if (objective(moved) < before) {
        weights = std::move(moved);
        return true;
      }
    }
    return false;
  }
};

}  // namespace

result<models::definition> train_logistic(const example_set& examples, double l2) {
  BV_ASSIGN(const auto positives, count_positives(examples.labels));
  models::definition fitted;
  fitted.features = examples.features;
  fitted.weights = fitted.means = coefficients(fitted.features.size());
  BV_TRY(models::check_definition(fitted));

  const auto design = standardize(examples);
  const regression_problem regression{design, examples.labels, l2};
  coefficients weights(design.width);
  weights.back() = std::log(static_cast<double>(positives) / static_cast<double>(examples.size() - positives));
  for (int steps = 0; steps < newton_steps_max; ++steps)
    if (!regression.improve(weights)) break;

  fitted.intercept = weights.back();
  fitted.means = design.means;
  for (std::size_t j = 0; j < fitted.weights.size(); ++j) fitted.weights[j] = weights[j] * design.scales[j];
  return fitted;
}

}  // namespace bv::training
