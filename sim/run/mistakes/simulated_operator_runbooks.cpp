// What the operator does about an alarm, as docs/operating/runbooks.md describes it.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "runtime/cluster/features.hpp"
#include "runtime/cluster/members.hpp"
#include "sim/plan/scenario/check_mistakes.hpp"
#include "sim/run/mistakes/simulated_operator.hpp"

namespace bv::sim {
namespace {

constexpr duration alarm_poll_interval = std::chrono::milliseconds{100};
constexpr duration operator_reaction_time = std::chrono::seconds{3};
constexpr duration replace_retry_interval = std::chrono::seconds{10};
/// Enough for the members to link again after a fault.
constexpr duration recovery_time_min = std::chrono::seconds{1};

}  // namespace

void simulated_operator::watch() {
  audit_.check_deadlines();
  follow_runbooks();
  if (is_recovering_ && has_recovered()) {
    is_recovering_ = false;
    audit_.forget_mistakes();
  }
  if (!is_recovering_ && !waiting_.empty()) begin_next();
  is_watching_ = is_recovering_ || !waiting_.empty();
  if (!is_watching_) return;
  env_.simulated.time().after(alarm_poll_interval, [this] { env_.simulated.net().when_running([this] { watch(); }); });
}

void simulated_operator::follow_runbooks() {
  const auto& nodes = env_.simulated.nodes();
  // An expelled process exits.
  if (duplicate_ != nullptr &&
      (duplicate_->raised_alarms().expelled || nodes[duplicate_->number()]->raised_alarms().expelled))
    finish_stage();
  if (replacement_ && continue_replacement(*replacement_)) replacement_.reset();
  if (finish_stage_ || replacement_) return;

  // Restarts come first, because a replacement needs leaders.
  auto alarmed = std::ranges::find_if(nodes, [](const auto& node) { return node->raised_alarms().needs_restart; });
  if (alarmed == nodes.end())
    alarmed = std::ranges::find_if(nodes, [this](const auto& node) {
      const auto raised = node->raised_alarms();
      // A member of a larger cluster must end its clock alarm by itself.
      return raised.quarantined || (raised.clock_skewed && !tolerates_one_failure(env_.what.where));
    });
  if (alarmed == nodes.end()) return alarm_since_.reset();
  if (!alarm_since_) alarm_since_ = now();
  if (now() - *alarm_since_ < operator_reaction_time) return;
  alarm_since_.reset();
  auto& node = **alarmed;
  if (node.raised_alarms().needs_restart) {
    tell(node, "the operator restarts the node");
    hold_down(node);
    return require(release(node));
  }
  if (node.raised_alarms().quarantined) return require(replace(node));
  tell(node, node.supervisor()->accept() ? "the operator accepts the clock" : "the clock cannot be accepted");
}

result<void> simulated_operator::replace(sim_node& node) {
  tell(node, "the operator empties the data directory and replaces the node");
  replacement_ = replacement{&node, node.id(), now()};
  hold_down(node);
  BV_TRY(node.empty_directory());
  return release(node);
}

bool simulated_operator::continue_replacement(replacement& current) {
  const auto members = env_.simulated.newest_members();
  if (!members) return false;
  const auto is_member = [&](runtime::node_id node) {
    return runtime::members::find(members->state, node.value) != nullptr;
  };
  const auto& node = *current.node;
  if (is_member(node.id())) return !is_member(current.old_id) && node.serving();
  // A scenario's own command may have removed the node.
  if (std::ranges::count(members->state.removed, current.old_id.value) > 0) return true;
  if (now() < current.next_command) return false;
  current.next_command = now() + replace_retry_interval;
  const auto body =
      fmt::format(R"({{"name":"{0}","node":{{"id":{1},"name":"{0}","address":"{0}","featureLevel":{2}}}}})",
                  node.name(), node.id().value, runtime::own_feature_level());
  env_.send({.entity = "cluster/members", .command = "replace", .body = body, .optional = true});
  return false;
}

bool simulated_operator::has_recovered() const {
  if (finish_stage_ || replacement_ || audit_.undisturbed_for() < recovery_time_min) return false;
  auto& simulated = env_.simulated;
  return std::ranges::all_of(simulated.nodes(), [&](const auto& node) {
    if (!simulated.belongs(*node)) return true;
    const auto raised = node->raised_alarms();
    if (!node->serving() || raised.disputed || raised.clock_skewed) return false;
    if (!simulated.replicas().has_rollbacks()) return true;
    for (storage::shard_id shard{0}; shard.value < env_.what.where.shards; ++shard.value)
      if (node->holds(shard) && node->known_committed(shard) != simulated.replicas().last_committed(shard))
        return false;
    return !simulated.replicas().is_diverged(node->id().value);
  });
}

}  // namespace bv::sim
