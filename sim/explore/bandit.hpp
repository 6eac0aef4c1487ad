// A multi-armed bandit chooses how the next plan is made. An arm's rate is the novelty that its runs brought per CPU
// second. Novelty runs out as the search goes on, so old runs are discounted, and an arm that was not used for a while
// returns to the mean rate of all arms. Arms are drawn in proportion to their squared rates, and sometimes uniformly.
// A draw, unlike the choice of the best arm, also spreads the runs that start before any of them has reported.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

#include "runtime/random.hpp"
#include "sim/explore/space/search_space.hpp"

namespace bv::sim::explorer {

/// The arms below this one are the values of plan_change. This one draws a new plan.
inline constexpr std::size_t draw_arm = plan_change_names.size();
/// Draws a new plan whose independent faults the policy chooses.
inline constexpr std::size_t policy_arm = draw_arm + 1;
inline constexpr std::size_t arm_count = policy_arm + 1;

inline std::string_view arm_name(std::size_t arm) {
  return arm == policy_arm ? "policy" : arm == draw_arm ? "draw" : plan_change_names.at(arm);
}

struct bandit {
  /// Discounted sums over an arm's runs.
  struct arm_record {
    double novelty = 0, cpu_seconds = 0;
  };
  std::array<arm_record, arm_count> arms{};

  [[nodiscard]] std::size_t choose(runtime::random_source& random) const;
  void learn(std::size_t arm, double novelty, double cpu_seconds);
};

}  // namespace bv::sim::explorer
