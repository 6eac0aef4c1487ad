#include "sim/explore/bandit.hpp"

namespace bv::sim::explorer {
namespace {

/// Applied at each run, so about the last 200 runs count.
constexpr double bandit_discount = 0.995;
constexpr double uniform_share = 0.15;
/// Each arm is assumed to have had the mean rate for this share of the CPU time, in addition to its own runs.
constexpr double prior_share = 0.02;

}  // namespace

std::size_t bandit::choose(runtime::random_source& random) const {
  arm_record all;
  for (const auto& arm : arms) {
    all.novelty += arm.novelty;
    all.cpu_seconds += arm.cpu_seconds;
  }
  if (all.novelty <= 0 || all.cpu_seconds <= 0 || random.fraction() < uniform_share) return random.below(arm_count);
  std::array<double, arm_count> weights{};
  double weight_sum = 0;
  for (std::size_t arm = 0; arm < arm_count; ++arm) {
    // Relative to the mean rate, so that it stays in range however little novelty is left.
    const double rate =
        (arms[arm].novelty / all.novelty + prior_share) / (arms[arm].cpu_seconds / all.cpu_seconds + prior_share);
    weights[arm] = rate * rate;
    weight_sum += weights[arm];
  }
  double rest = random.fraction() * weight_sum;
  for (std::size_t arm = 0; arm + 1 < arm_count; ++arm) {
    rest -= weights[arm];
    if (rest < 0) return arm;
  }
  return arm_count - 1;
}

void bandit::learn(std::size_t arm, double novelty, double cpu_seconds) {
  for (auto& record : arms) {
    record.novelty *= bandit_discount;
    record.cpu_seconds *= bandit_discount;
  }
  arms.at(arm).novelty += novelty;
  arms.at(arm).cpu_seconds += cpu_seconds;
}

}  // namespace bv::sim::explorer
