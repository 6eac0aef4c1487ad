// Collects the probes of a run, passes them to the faults that wait for them, and asks a policy for more faults.
//
// The observer schedules nothing, draws no random number and writes nothing to the trace, so it cannot change a run's
// hash. Probes are queued during a step and handled after it. A fault that a policy chooses is scheduled exactly as the
// same fault at the end of the plan would be, which is why that plan replays the run.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/plan/probes.hpp"
#include "sim/run/feedback/fault_policy.hpp"
#include "sim/run/feedback/state_tracker.hpp"

namespace bv::sim {

/// One thread.
class run_observer final : public probe_listener {
 public:
  /// What it refers to must outlive the observer.
  struct environment {
    const plan& what;
    world& in;
    bool feedback = false;
    fault_policy* policy = nullptr;
    std::function<void(const probe_hit&)> reached;  ///< only while faults may occur
    /// The policy has chosen a fault. The hit is empty at a periodic decision.
    std::function<void(const fault&, const probe_hit&)> chosen;
  };
  explicit run_observer(environment around);

  /// The scenario starts.
  void begin();
  /// Takes the place of world::step().
  bool step(timestamp limit);
  /// Must see all records, also those of the setup phase.
  void on_record(const observed_record& record);
  void on_probe(std::string_view name, probe_place place) override { queue(name, place, {}); }
  /// The faults have been healed.
  void end_faults() { faults_may_occur_ = false; }
  /// Ends the observation.
  run_feedback finish(const std::vector<operation>& history);

  [[nodiscard]] const std::vector<fault>& chosen_faults() const { return chosen_; }
  /// The error in a fault that the policy has chosen. The policy is not asked again after one.
  [[nodiscard]] const result<void>& policy_status() const { return policy_status_; }

 private:
  struct probe_tally {
    duration first_at{};
    std::uint32_t count = 0;
    bool is_known = false;  ///< it can trigger a fault
  };

  void queue(std::string_view name, probe_place place, duration delay);
  void handle_probes();
  void announce_timers(timestamp until);
  void sample();
  [[nodiscard]] bool asks_policy() const;
  void ask_policy(const probe_hit& hit);
  [[nodiscard]] timestamp now() const { return around_.in.time().now(); }
  [[nodiscard]] bool tracks_states() const { return around_.feedback || around_.policy != nullptr; }

  const environment around_;
  const std::vector<std::string> known_probes_ = known_probes();
  state_tracker states_;
  bool active_ = false, faults_may_occur_ = false;
  timestamp began_, next_sample_, next_decision_;
  std::map<std::string, probe_tally, std::less<>> probes_;
  std::vector<probe_hit> queued_;  ///< their names are keys of probes_
  /// By when they are due on their node's clock.
  std::map<std::pair<timestamp, entity_key>, probe_place> timers_;
  std::vector<fault> chosen_;
  result<void> policy_status_;
};

}  // namespace bv::sim
