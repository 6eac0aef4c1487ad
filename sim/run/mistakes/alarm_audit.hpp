#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/world/world.hpp"

namespace bv::sim {

/// Compares the nodes' alarms with the mistakes that were made: `mistakes_reported` and `no_false_alarm`. One thread.
class alarm_audit {
 public:
  /// How long the nodes have to report a mistake while no other fault is active.
  static constexpr duration report_delay_max = std::chrono::seconds{5};
  using violation_handler = std::function<void(std::string invariant, std::string what)>;

  /// All references must outlive it.
  alarm_audit(const plan& what, world& simulated, trace& log, violation_handler violated)
      : what_(what), world_(simulated), log_(log), violated_(std::move(violated)) {}

  /// Checks that each alarm has a cause. Changes nothing in a run without alarms.
  void check_alarms();
  /// Also checks that each mistake has its alarm. Must be called regularly until the nodes have recovered from it.
  void check_deadlines();
  /// For how long all members have been running without another fault, since the last restart_deadlines().
  [[nodiscard]] duration undisturbed_for() const { return world_.time().now() - undisturbed_since_; }
  void restart_deadlines() { undisturbed_since_ = world_.time().now(); }

  /// The node whose clock is wrong from now on; null for none. `is_detectable`: whether it must report that.
  void watch_clock(sim_node* node, bool is_detectable = false);
  /// The duplicate that runs from now on; null for none.
  void watch_duplicate(const sim_node* duplicate);
  /// The nodes have recovered, so earlier mistakes explain no further alarm.
  void forget_mistakes();

  void reported(const sim_node& node, const std::string& code);
  void unreported(const std::string& what) { violate("mistakes_reported", what); }
  /// Whether a node was quarantined for a fork in which the nodes have kept another history than the checkers follow.
  [[nodiscard]] bool has_reported_fork() const { return has_reported_fork_; }
  /// The error codes that the nodes have reported.
  [[nodiscard]] const std::set<std::string>& reports() const { return reports_; }

 private:
  [[nodiscard]] bool may_have_lost_feed(const sim_node& node) const;
  void violate(const std::string& invariant, const std::string& what);
  void check_alarm(const sim_node& node, const std::string& code, bool has_cause);
  [[nodiscard]] bool explains_clock_alarm(sim_node& node) const;
  [[nodiscard]] bool is_disturbed() const;
  void check_quarantine(sim_node& node, bool is_overdue);
  void check_clock_reported();
  void check_duplicate_rejected();

  const plan& what_;
  world& world_;
  trace& log_;
  const violation_handler violated_;
  timestamp undisturbed_since_;
  struct {
    timestamp until;
    std::uint64_t peer_lives = 0;
  } known_copy_;
  bool has_reported_fork_ = false;
  std::uint64_t lives_ = 0;  ///< the sum over all nodes
  sim_node* wrong_clock_ = nullptr;
  const sim_node* last_wrong_clock_ = nullptr;
  const sim_node* duplicate_ = nullptr;
  const sim_node* last_duplicate_ = nullptr;
  bool original_was_reachable_ = false;                 ///< at all times since the duplicate started
  std::map<std::uint64_t, std::uint64_t> quarantined_;  ///< by node ID: the process that was seen last
  std::set<std::string> reports_, logged_, violations_;
};

}  // namespace bv::sim
