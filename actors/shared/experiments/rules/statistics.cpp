// Rates have Wilson's score interval, and differences Newcombe's hybrid score interval. Unlike the normal approximation,
// both stay accurate for rare goals. Several arms share the error of 5 % equally (Bonferroni's correction).
#include "actors/shared/experiments/rules/statistics.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <numbers>

namespace bv::experiments {
namespace {

/// The two-sided normal quantiles for an error of 5 %, 5/2 % and 5/3 %.
constexpr std::array<double, 3> quantiles{1.959963985, 2.241402728, 2.393979800};
constexpr double split_p_min = 0.001;
/// With fewer expected participants in an arm, the chi-squared distribution does not apply.
constexpr double expected_min = 5;

std::uint32_t participants_of(const results::run& run) {
  std::uint32_t total = 0;
  for (const auto& arm : run.arms) total += arm.participants;
  return total;
}

results::interval wilson_interval(const results::arm& arm, double z) {
  if (arm.participants == 0) return {0, 0, 1};
  const double n = arm.participants, rate = arm.conversions / n;
  const double centre = (arm.conversions + z * z / 2) / (n + z * z);
  const double radius = z * std::sqrt(n * rate * (1 - rate) + z * z / 4) / (n + z * z);
  return {rate, std::clamp(centre - radius, 0.0, rate), std::clamp(centre + radius, rate, 1.0)};
}

results::interval newcombe_interval(const results::arm& arm, const results::arm& control, double z) {
  const auto own = wilson_interval(arm, z), base = wilson_interval(control, z);
  const double estimate = own.estimate - base.estimate;
  return {estimate, estimate - std::hypot(own.estimate - own.low, base.high - base.estimate),
          estimate + std::hypot(own.high - own.estimate, base.estimate - base.low)};
}

/// Pearson's test. For 1 to 3 degrees of freedom, the tail of the chi-squared distribution has a closed form.
double split_p_of(const results::run& run) {
  const double total = participants_of(run);
  double weights = 0, chi_squared = 0;
  for (const auto& arm : run.plan.arms) weights += arm.weight;
  for (std::size_t i = 0; i < run.arms.size(); ++i) {
    const double expected = total * run.plan.arms[i].weight / weights, excess = run.arms[i].participants - expected;
    if (expected < expected_min) return 1;
    chi_squared += excess * excess / expected;
  }
  const double half = chi_squared / 2;
  if (run.arms.size() == 2) return std::erfc(std::sqrt(half));
  if (run.arms.size() == 3) return std::exp(-half);
  return std::erfc(std::sqrt(half)) + 2 * std::sqrt(half / std::numbers::pi) * std::exp(-half);
}

/// Sets the differences.
results::verdict compare_with_control(std::vector<results::arm>& arms) {
  auto verdict = results::verdict::no_difference;
  for (std::size_t i = 1; i < arms.size(); ++i) {
    const auto difference = newcombe_interval(arms[i], arms.front(), quantiles.at(arms.size() - 2));
    if (difference.low > 0 || difference.high < 0) verdict = results::verdict::different;
    arms[i].difference = difference;
  }
  return verdict;
}

}  // namespace

bool is_full(const results::run& run) { return participants_of(run) >= run.plan.size; }

void evaluate(results::run& run, timestamp now) {
  for (auto& arm : run.arms) arm.rate = wilson_interval(arm, quantiles.front());
  run.split_p = split_p_of(run);
  run.skewed = run.split_p < split_p_min;
  const bool is_stopped = run.stopped_at != timestamp{};
  if (is_full(run) && run.windows_end_at <= (is_stopped ? run.stopped_at : now))
    run.verdict = run.skewed ? results::verdict::split_skewed : compare_with_control(run.arms);
  else if (is_stopped)
    run.verdict = results::verdict::stopped_early;
  else
    run.verdict = is_full(run) ? results::verdict::waiting : results::verdict::collecting;
}

}  // namespace bv::experiments
