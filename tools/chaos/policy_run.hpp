#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "protocols/command_line/interruption.hpp"
#include "tools/chaos/fault_chooser.hpp"
#include "tools/chaos/fault_injector.hpp"
#include "tools/chaos/stop_condition.hpp"

namespace bv::chaos {

/// What a policy acts on. Everything must outlive the policy_run.
struct policy_lab {
  processes::process_cluster& nodes;
  fault_injector& injector;
  interruption& signals;
  std::function<std::uint64_t()> responses;  ///< the number of final responses to all clients so far
};

struct policy_violation {
  std::string invariant, what;
};

/// Injects the faults that a policy chooses, in rounds. For the main thread.
///
/// A schedule waits for all nodes after each fault, so it only ever sees a healthy cluster. A policy is useful because
/// it knows what to do in the other states, such as an election. Its faults therefore overlap within a round. The round
/// ends when they are healed and all nodes are ready, which lets the clients progress and checks the recovery.
class policy_run {
 public:
  static constexpr std::size_t round_faults_max = 4;

  /// Create it when the load begins. `table` must outlive it.
  policy_run(const sim::policy& table, const schedule_options& options, const stop_limits& limits, policy_lab lab);

  /// Runs one round, or less if the run has to stop. It always heals its faults, and then waits until all nodes are
  /// ready, at most `ready_within` after the last fault ended. Returns the violated invariant, if any; the run has then
  /// stopped.
  std::optional<policy_violation> run_round(std::chrono::milliseconds ready_within);

  /// Of the last round, in the order of injection.
  [[nodiscard]] const std::vector<struck_fault>& round_faults() const { return round_; }
  [[nodiscard]] stop_reason stopped_by() const { return stopped_by_; }
  [[nodiscard]] const fault_chooser& chooser() const { return chooser_; }

 private:
  using time_point = std::chrono::steady_clock::time_point;
  struct active_fault {
    std::size_t index;  ///< in round_
    time_point ends;
  };

  result<void> inject_faults(std::chrono::milliseconds ready_within);
  bool must_stop();
  /// Updates nodes_. Error `node_ended`.
  result<void> observe();
  result<void> decide();
  /// Heals the faults that end by `until`. After an error it heals the rest, and returns the first error.
  result<void> heal(time_point until);

  const stop_limits limits_;
  const std::uint16_t shards_;
  const policy_lab lab_;
  fault_chooser chooser_;
  stop_condition condition_;
  stop_reason stopped_by_ = stop_reason::none;
  const time_point began_ = std::chrono::steady_clock::now();
  std::size_t healed_faults_ = 0;
  std::vector<node_observation> nodes_;
  std::vector<struck_fault> round_;
  std::vector<active_fault> active_;
  time_point healed_at_, decided_at_;
  std::string decided_state_;
};

}  // namespace bv::chaos
