// The search space is the set of plans that the explorer may try. It is made from the domains alone.
//
// Every plan in it is survivable: a correct program keeps all invariants, so a violation is a finding. A plan is also
// valid for check_scenario(), and write_scenario() gives a file that replays it.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "sim/plan/plan.hpp"
#include "sim/plan/scenario/scenario.hpp"

namespace bv::sim {

/// The ways to derive a plan from another. Up to the given moment, the new run is like the old one, unless the change
/// concerns a fault that waits for a state or an event, adds an outage, or is one of the last two.
enum class plan_change : std::uint8_t {
  add_fault,        ///< one fault at the moment, or shortly after it
  add_burst,        ///< two to four faults in quick succession
  add_episode,      ///< an impaired node, with clients and further faults
  add_state_fault,  ///< one that triggers on a state, such as an election
  add_event_fault,  ///< one that triggers on a committed event
  add_operation,    ///< an outage, a backup and its restore, or a change of members or of the primary region
  remove_fault,
  shift_fault,    ///< to another time
  replace_fault,  ///< by another action with the same trigger
  redraw_faults,  ///< all that follow the moment
  add_clients,    ///< that start at the moment
  change_limits,  ///< limits and latencies
  reseed          ///< the same plan with other delays and another order of turns
};
/// In the order of plan_change. Saved models contain these names.
inline constexpr std::array<std::string_view, 13> plan_change_names{
    "add_fault",     "add_burst",     "add_episode", "add_state_fault", "add_event_fault",
    "add_operation", "remove_fault",  "shift_fault", "replace_fault",   "redraw_faults",
    "add_clients",   "change_limits", "reseed"};

namespace space {
struct inventory;
}

/// Immutable and cheap to copy. Its functions are pure: equal arguments give equal plans.
class search_space {
 public:
  /// `domains` names those that get a workload; all of `hosted` run. Empty means the domains in Lua or outside the
  /// platform if there are any, and otherwise the built-in ones that declare a workload. `base` supplies [[service]]
  /// tables, and the workload too if it has clients or props. `subsets` are the domains of single applications; a small
  /// world hosts only the one that has its workload. Errors: `domain_unknown`, `nothing_to_explore`.
  static result<search_space> create(const domain_list& hosted, const std::vector<std::string>& domains = {},
                                     const std::optional<scenario>& base = {},
                                     const std::vector<domain_list>& subsets = {});

  /// A random plan: topology, limits, workload and faults. Its generated clients usually come from `workload`, if any.
  [[nodiscard]] plan draw(std::uint64_t seed, const plan* workload = nullptr) const;
  /// The same plan without its independent faults, for a policy that chooses others during the run.
  [[nodiscard]] plan draw_for_policy(std::uint64_t seed, const plan* workload = nullptr) const;
  /// A small world without faults. It has a declared workload if there is one, and no generated clients.
  [[nodiscard]] plan draw_small(std::uint64_t seed) const;
  /// `parent` is a plan of this space, and `moment` counts from the start of its scenario, as `trigger::at` does. A
  /// change that does not apply, such as a removal without a later fault, is replaced by `add_fault`.
  [[nodiscard]] plan mutate(const plan& parent, plan_change change, duration moment, std::uint64_t seed) const;

  [[nodiscard]] const space::inventory& domains() const { return *inventory_; }
  /// The domains that get a workload.
  [[nodiscard]] std::vector<std::string> domain_names() const;
  /// One sentence for each command, saga or service that plans cannot exercise fully, with the remedy.
  [[nodiscard]] const std::vector<std::string>& warnings() const;

 private:
  explicit search_space(std::shared_ptr<const space::inventory> inventory) : inventory_(std::move(inventory)) {}

  std::shared_ptr<const space::inventory> inventory_;
};

}  // namespace bv::sim
