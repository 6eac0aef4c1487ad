// An experiment's runs. Only the share can change during a run: any other change would invalidate its statistics.
#include "actors/shared/experiments/contracts/experiment.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>

#include "actors/experiments_aggregates.hpp"

namespace bv::experiments::experiment {

using events = std::vector<event>;

/// The intervals and the check of the split are approximations that need this many.
constexpr std::uint64_t arm_participants_min = 50;

decision<event> decide(const state& current, const start& cmd, const context&) {
  if (current.running) return rejected("experiment_running", "stop the current run before you start another");
  std::uint64_t weights = 0;
  for (const auto& planned : cmd.plan.arms) weights += planned.weight;
  for (const auto& planned : cmd.plan.arms) {
    if (std::ranges::count(cmd.plan.arms, planned.variant, &arm::variant) > 1)
      return malformed("experiment_arms_invalid", "two arms have the variant '" + planned.variant + "'");
    if (std::uint64_t{cmd.plan.size} * planned.weight < arm_participants_min * weights)
      return malformed("experiment_arms_invalid", "the arm '" + planned.variant + "' would get fewer than " +
                                                      std::to_string(arm_participants_min) +
                                                      " participants; raise the size or its weight");
  }
  return events{started{current.run + 1, cmd.plan}};
}

decision<event> decide(const state& current, const widen& cmd, const context&) {
  if (!current.running) return rejected("experiment_not_running", "the experiment is not running");
  if (cmd.share_percent < current.plan.share_percent)
    return rejected("experiment_narrowed",
                    "the share is " + std::to_string(current.plan.share_percent) + " % and can only be raised");
  if (cmd.share_percent == current.plan.share_percent) return events{};
  return events{widened{cmd.share_percent}};
}

decision<event> decide(const state& current, const stop&, const context&) {
  if (!current.running) return rejected("experiment_not_running", "the experiment is not running");
  return events{stopped{}};
}

void evolve(state& current, const started& evt) { current = {evt.run, true, evt.plan}; }
void evolve(state& current, const widened& evt) { current.plan.share_percent = evt.share_percent; }
void evolve(state& current, const stopped&) { current.running = false; }

}  // namespace bv::experiments::experiment

bv::aggregate bv::experiments::make_experiment() { return make_aggregate<experiment::contract>(); }
