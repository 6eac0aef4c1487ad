// A trial is one run of a search. It has a process of its own, so that a crash or a hang is a result like any other.
// The child reports in lines of JSON. It sends a policy's faults and a live workload's clients before they take effect,
// so the parent can rebuild the plan of a run that died.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/explore/enumeration/fault_points.hpp"
#include "sim/explore/policy_driver.hpp"
#include "sim/explore/untested.hpp"
#include "sim/explore/workload/live_workload.hpp"
#include "sim/hunt/campaign.hpp"

namespace bv::sim::explorer {

struct trial {
  plan what;
  std::optional<std::size_t> arm = {};     ///< of the bandit, if it is to learn from this run
  std::vector<std::string> traits = {};    ///< of a new plan, if the rater is to learn from this run
  bool guided = false;                     ///< the policy adds faults
  bool observed = true;                    ///< the run reports states and probes
  bool is_small = false;                   ///< it is a small world, and reports its fault points
  std::optional<extension> live = {};      ///< a live workload adds clients
  std::optional<std::size_t> recipe = {};  ///< that the enumerator has applied
  bool uses_counts = false;                ///< the live workload prefers what earlier runs have not reached
};

struct trial_result {
  plan what;                        ///< with the policy's faults and the live workload's clients
  std::optional<error> problem;     ///< the plan could not be run
  std::optional<violation> broken;  ///< the first general invariant that was violated
  std::vector<sighting> sightings;  ///< states, then probes
  std::vector<std::string> probes;
  episode decisions;
  fault_points points;
  usage_counts usage;
  double cost = 0;  ///< an estimate of its CPU seconds that is the same on every machine
};

/// A seed that is short enough to type.
inline std::uint64_t draw_plan_seed(runtime::random_source& random) { return 1 + random.below(999'999'999); }

/// The child's side. `campaign.folder` is where a run on real files creates its folder. `domains` may be
/// null unless the trial is live.
void run_trial(const trial& chosen, const search_model& model, const campaign_options& campaign,
               const std::function<void(std::string_view)>& say, const space::inventory* domains = nullptr);

/// The parent's side. `base` is the trial's plan.
trial_result read_trial(plan base, const child_end& end);

}  // namespace bv::sim::explorer
