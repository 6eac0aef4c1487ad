#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "sim/run/mistakes/alarm_audit.hpp"

namespace bv::sim {

/// Makes the plan's mistakes, and follows the runbook of each alarm. The nodes promise to survive any single mistake,
/// so the next one waits until they have recovered. Other faults do not wait. One thread.
class simulated_operator {
 public:
  struct environment {
    const plan& what;
    world& simulated;
    trace& log;
    std::function<void(const ask_step&)> send;
    std::function<void(sim_node&)> start;
    alarm_audit::violation_handler violated;
  };
  explicit simulated_operator(environment env)
      : env_(std::move(env)), audit_(env_.what, env_.simulated, env_.log, env_.violated) {}

  /// `mistake` must hold an operator_mistake.
  void enqueue(const fault_action& mistake, sim_node& node);
  /// Ends the current mistake, and drops those that wait.
  void heal();
  /// Whether the nodes have yet to recover from a mistake.
  [[nodiscard]] bool busy() const { return is_watching_; }
  [[nodiscard]] alarm_audit& audit() { return audit_; }
  /// The types of the mistakes that were made.
  [[nodiscard]] const std::set<std::string>& mistakes() const { return mistakes_; }

 private:
  using action = std::function<result<void>()>;
  struct replacement {
    sim_node* node = nullptr;
    runtime::node_id old_id;
    timestamp next_command;
  };

  result<void> begin(const wrong_config_fault& mistake, sim_node& node);
  result<void> begin(const old_directory_fault& mistake, sim_node& node);
  result<void> begin(const missing_files_fault& mistake, sim_node& node);
  result<void> begin(const wrong_clock_fault& mistake, sim_node& node);
  result<void> begin(const second_copy_fault& mistake, sim_node& node);
  void begin_next();
  /// Traces a stage of the current mistake. `finish` runs at its end, and may begin another.
  void begin_stage(const sim_node& node, const std::string& description, duration lasts, action finish);
  void finish_stage();
  /// Kills the node. No other fault starts it before release().
  static void hold_down(sim_node& node);
  result<void> release(sim_node& node);
  void expect_rejection(const sim_node& node, const result<void>& opened, const std::string& description);

  void watch();
  void follow_runbooks();
  result<void> replace(sim_node& node);
  /// Returns whether it is complete.
  bool continue_replacement(replacement& current);
  [[nodiscard]] bool has_recovered() const;
  void tell(const sim_node& node, const std::string& text);
  void require(const result<void>& outcome) const;
  [[nodiscard]] timestamp now() const { return env_.simulated.time().now(); }

  const environment env_;
  alarm_audit audit_;
  std::deque<std::pair<fault_action, sim_node*>> waiting_;
  action finish_stage_;  ///< empty unless a mistake is in progress
  std::uint64_t stages_ = 0;
  sim_node* duplicate_ = nullptr;
  std::optional<replacement> replacement_;
  std::optional<timestamp> alarm_since_;
  bool is_watching_ = false, is_recovering_ = false;
  std::set<std::string> mistakes_;
};

}  // namespace bv::sim
