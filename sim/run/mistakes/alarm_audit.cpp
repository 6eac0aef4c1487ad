#include "sim/run/mistakes/alarm_audit.hpp"

#include <algorithm>

#include "sim/plan/scenario/check_mistakes.hpp"

namespace bv::sim {

void alarm_audit::violate(const std::string& invariant, const std::string& what) {
  if (violations_.insert(what).second) violated_(invariant, what);
}

void alarm_audit::reported(const sim_node& node, const std::string& code) {
  reports_.insert(code);
  if (logged_.insert(node.name() + " " + code).second)
    log_.add(world_.time().now(), trace_kind::node, node.name(), "reports " + code);
}

void alarm_audit::watch_clock(sim_node* node, bool is_detectable) {
  wrong_clock_ = is_detectable ? node : nullptr;
  if (node != nullptr) last_wrong_clock_ = node;
}

void alarm_audit::watch_duplicate(const sim_node* duplicate) {
  duplicate_ = duplicate;
  if (duplicate != nullptr) last_duplicate_ = duplicate;
  original_was_reachable_ = true;
  known_copy_ = {};
}

void alarm_audit::forget_mistakes() {
  last_wrong_clock_ = last_duplicate_ = nullptr;
  logged_.clear();
  world_.replicas().end_rollbacks();
}

void alarm_audit::check_alarm(const sim_node& node, const std::string& code, bool has_cause) {
  reported(node, code);
  if (!has_cause) violate("no_false_alarm", node.name() + " reports " + code + " without a matching mistake");
}

bool alarm_audit::explains_clock_alarm(sim_node& node) const {
  if (&node == last_wrong_clock_) return true;
  // Without a majority, a node cannot tell whose clock is wrong. It may warn, but must not stop.
  const auto health = node.actors().health();
  if (last_wrong_clock_ != nullptr && what_.where.clustered() && (health || health.error().code != "clock_skewed"))
    return true;
  const auto skew = ordinary_clock_skew(what_, world_.time().now());
  return 2 * skew > runtime::default_clock_tolerance;
}

/// The replica book does not see how far a feed had come. The audit of the read models finds a loss that was missed.
bool alarm_audit::may_have_lost_feed(const sim_node& node) const {
  return std::ranges::any_of(world_.replicas().shards_with_losses(), [&](auto shard) { return !node.holds(shard); });
}

void alarm_audit::check_alarms() {
  for (const auto& node : world_.nodes()) {
    const auto raised = node->raised_alarms();
    const bool has_duplicate =
        last_duplicate_ != nullptr && last_duplicate_->is_admitted_duplicate() && last_duplicate_->id() == node->id();
    if (raised.quarantined) {
      const bool is_expected =
          has_duplicate || world_.replicas().is_diverged(node->id().value) || may_have_lost_feed(*node);
      has_reported_fork_ = has_reported_fork_ || (!is_expected && world_.replicas().has_fork());
      check_alarm(*node, "replica_diverged", is_expected || has_reported_fork_);
    }
    if (raised.disputed) check_alarm(*node, "replicas_disagree", world_.replicas().has_rollbacks());
    if (raised.clock_skewed) check_alarm(*node, "clock_skewed", explains_clock_alarm(*node));
    if (raised.expelled) check_alarm(*node, "data_folder_copied", has_duplicate);
  }
}

bool alarm_audit::is_disturbed() const {
  const auto is_impaired = [this](const auto& node) {
    return world_.belongs(*node) && (!node->up() || node->paused() || node->stopping() || node->disk().failing());
  };
  return world_.net().resumed_at() > undisturbed_since_ || world_.net().has_faults() ||
         std::ranges::any_of(world_.nodes(), is_impaired);
}

void alarm_audit::check_quarantine(sim_node& node, bool is_overdue) {
  if (!node.up() || node.paused() || node.stopping() || !world_.belongs(node)) return;
  const auto raised = node.raised_alarms();
  if (raised.quarantined) {
    if (!node.disk().failing() && !raised.needs_restart) quarantined_[node.id().value] = node.life();
    if (node.serving()) unreported(node.name() + " is ready although it is quarantined");
  } else if (const auto earlier = quarantined_.find(node.id().value); earlier != quarantined_.end()) {
    // A new process has until the next check to read its disk.
    if (std::exchange(earlier->second, node.life()) == node.life())
      unreported(node.name() + " has forgotten its quarantine");
  } else if (is_overdue && !raised.disputed && duplicate_ == nullptr &&
             world_.replicas().is_diverged(node.id().value)) {
    unreported(node.name() + " has committed batches that the others have lost, and reports nothing");
  }
}

void alarm_audit::check_clock_reported() {
  if (!world_.belongs(*wrong_clock_)) return;
  if (!wrong_clock_->raised_alarms().clock_skewed)
    unreported(wrong_clock_->name() + " does not report its wrong clock");
  const auto members = world_.newest_members();
  if (!tolerates_one_failure(what_.where) || !members || members->state.replicas < 3) return;
  for (storage::shard_id shard{0}; shard.value < what_.where.shards; ++shard.value)
    if (wrong_clock_->leads(shard)) unreported(wrong_clock_->name() + " still leads a shard with its wrong clock");
}

/// The members remember a copy that has run beside the original, unless they restart.
void alarm_audit::check_duplicate_rejected() {
  constexpr duration noticed_after = std::chrono::seconds{1}, remembered_for = std::chrono::seconds{30};
  const auto now = world_.time().now();
  const auto peer_lives = lives_ - world_.nodes()[duplicate_->number()]->life();
  if (original_was_reachable_ && undisturbed_for() >= noticed_after) known_copy_ = {now + remembered_for, peer_lives};
  const bool is_remembered = now < known_copy_.until && peer_lives == known_copy_.peer_lives;
  if (duplicate_->is_admitted_duplicate() && (original_was_reachable_ || is_remembered))
    unreported(duplicate_->name() + " was admitted although it has run beside the original");
}

void alarm_audit::check_deadlines() {
  check_alarms();
  std::uint64_t lives = 0;
  for (const auto& node : world_.nodes()) lives += node->life();
  if (std::exchange(lives_, lives) != lives || is_disturbed()) {
    restart_deadlines();
    original_was_reachable_ = false;
  }
  const bool is_overdue = undisturbed_for() >= report_delay_max;
  for (const auto& node : world_.nodes()) check_quarantine(*node, is_overdue);
  if (wrong_clock_ != nullptr && is_overdue) check_clock_reported();
  if (duplicate_ == nullptr) return;
  check_duplicate_rejected();
  if (duplicate_->raised_alarms().expelled)
    reported(*duplicate_, "data_folder_copied");
  else if (is_overdue && !world_.nodes()[duplicate_->number()]->raised_alarms().expelled)
    unreported(duplicate_->name() + " runs beside the original, and neither is told to stop");
}

}  // namespace bv::sim
