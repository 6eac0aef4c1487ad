#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "runtime/random.hpp"
#include "sim/explore/policy.hpp"
#include "tools/chaos/observed_state.hpp"
#include "tools/chaos/schedule.hpp"

namespace bv::chaos {

struct chosen_fault {
  planned_fault planned;    ///< `node` is the affected node, also for a kill
  std::string_view action;  ///< its name in the policy
};

/// Asks a policy for the next fault, and offers it only the actions that are possible on the real nodes now:
///
/// - the kinds in `options.kinds`;
/// - one fault per node, on at most a majority of the nodes;
/// - one network fault at a time, because the network lab heals all of them together;
/// - a full disk only on the node with the small disk, and not while it starts, when it could exit with good reason;
/// - a limited number of waits in a row, because a healthy cluster stays in its state, where waiting may always be best.
class fault_chooser {
 public:
  static constexpr std::uint32_t consecutive_waits_max = 10;

  /// `table` must outlive it.
  fault_chooser(const sim::policy& table, const schedule_options& options);

  /// Nothing if the policy chose to wait, or if no fault is possible.
  std::optional<chosen_fault> choose(const std::vector<node_observation>& nodes);

  /// How often the policy had a choice, and how often it knew the state then.
  [[nodiscard]] std::uint64_t decisions() const { return decisions_; }
  [[nodiscard]] std::uint64_t known_decisions() const { return known_decisions_; }

 private:
  /// The nodes that the action can affect now. Empty if it is not possible.
  [[nodiscard]] std::vector<std::size_t> targets(const sim::policy_action& action,
                                                 const std::vector<node_observation>& nodes,
                                                 const sim::cluster_state& cluster) const;

  const sim::policy& table_;
  const schedule_options options_;
  runtime::random_source random_;
  std::uint64_t decisions_ = 0, known_decisions_ = 0;
  std::uint32_t consecutive_waits_ = 0;
};

}  // namespace bv::chaos
