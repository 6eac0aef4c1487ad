#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/explore/small_worlds.hpp"
#include "sim/explore/space/search_space.hpp"
#include "sim/explore/trial.hpp"

namespace bv::sim::explorer {

enum class strategy : std::uint8_t {
  storms,  ///< seeds of the shipped storm scenarios
  random,  ///< independent small worlds with their enumerated faults, and independent large plans
  corpus,  ///< the same, but it also extends workloads and changes large plans that have reached something new
  bandit,  ///< the same, with changes chosen by the bandit and new large plans by the rater
  rl       ///< only random large plans, whose faults the policy chooses during the run
};
/// In the order of `strategy`.
inline constexpr std::array<std::string_view, 5> strategy_names{"storms", "random", "corpus", "bandit", "rl"};

inline std::string_view strategy_name(strategy method) { return strategy_names.at(static_cast<std::size_t>(method)); }
/// Whether runs report states and probes. `random` uses them only for the report and the saved model.
inline bool uses_feedback(strategy method) { return method != strategy::storms; }
/// Error `bad_strategy`.
result<strategy> strategy_named(std::string_view name);

/// Decides what to run next.
class planner {
 public:
  /// Errors: those of search_space::create(); `bad_strategy` if `storms` does not apply.
  static result<planner> create(strategy method, const domain_list& hosted, const std::vector<std::string>& domains,
                                const std::optional<scenario>& workload, const std::vector<domain_list>& subsets = {});

  /// A small world, or a large plan if those have had less than their share of the cost.
  trial next(search_model& model, runtime::random_source& random);
  trial next_large(search_model& model, runtime::random_source& random);
  /// Takes in the result of a trial from next(). `firsts` are the features that no earlier run has reached.
  void learn(const trial& chosen, const trial_result& outcome, const std::vector<sighting>& firsts, search_model& model,
             runtime::random_source& random);

  /// Nothing for `storms`.
  [[nodiscard]] const std::optional<search_space>& plans() const { return plans_; }

 private:
  planner() = default;
  /// A new plan that the rater prefers. `arm` is draw_arm or policy_arm.
  trial draw_rated(const search_model& model, std::size_t arm, runtime::random_source& random) const;

  strategy method_ = strategy::random;
  domain_list hosted_;
  std::optional<search_space> plans_;
  std::optional<small_worlds> small_;  ///< nothing if the strategy has none
  double small_cost_ = 0, large_cost_ = 0;
  std::vector<scenario> storms_;
  std::size_t storms_run_ = 0;
};

}  // namespace bv::sim::explorer
