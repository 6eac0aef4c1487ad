#include "tools/chaos/fault_chooser.hpp"

#include <algorithm>

namespace bv::chaos {
namespace {

constexpr std::size_t wait_action = 0;
static_assert(sim::policy_actions[wait_action].kind == sim::action_kind::wait);

/// Nothing if there is no such fault for real nodes.
std::optional<fault_kind> real_fault_of(sim::action_kind kind) {
  switch (kind) {
    case sim::action_kind::crash: return fault_kind::kill;
    case sim::action_kind::pause: return fault_kind::pause;
    case sim::action_kind::isolate: return fault_kind::partition;
    case sim::action_kind::cut_inbound:
    case sim::action_kind::cut_outbound: return fault_kind::one_way;
    case sim::action_kind::lose: return fault_kind::loss;
    case sim::action_kind::delay: return fault_kind::delay;
    case sim::action_kind::disk_full: return fault_kind::disk_full;
    default: return std::nullopt;
  }
}

bool can_add_fault(fault_kind kind, const std::vector<node_observation>& nodes) {
  std::size_t affected = 0;
  for (const auto& node : nodes) {
    if (!node.fault) continue;
    if (is_of_network(kind) && is_of_network(*node.fault)) return false;
    ++affected;
  }
  return affected <= nodes.size() / 2;
}

}  // namespace

fault_chooser::fault_chooser(const sim::policy& table, const schedule_options& options)
    : table_(table), options_(options), random_(runtime::derive_seed(options.seed, "policy")) {}

std::vector<std::size_t> fault_chooser::targets(const sim::policy_action& action,
                                                const std::vector<node_observation>& nodes,
                                                const sim::cluster_state& cluster) const {
  const auto kind = real_fault_of(action.kind);
  if (!kind || std::ranges::find(options_.kinds, *kind) == options_.kinds.end() || !can_add_fault(*kind, nodes))
    return {};
  std::vector<std::size_t> possible, in_role;
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    if (nodes[node].fault) continue;
    if (*kind == fault_kind::disk_full && (node != options_.small_disk_node || !nodes[node].ready)) continue;
    possible.push_back(node);
    if ((cluster.nodes[node].shards_led > 0) == (action.target == sim::action_target::leader)) in_role.push_back(node);
  }
  return in_role.empty() ? possible : in_role;
}

std::optional<chosen_fault> fault_chooser::choose(const std::vector<node_observation>& nodes) {
  const auto cluster = cluster_state_of(nodes, options_.shards);
  std::vector<std::size_t> allowed{wait_action};
  for (std::size_t index = 0; index < sim::policy_actions.size(); ++index)
    if (!targets(sim::policy_actions[index], nodes, cluster).empty()) allowed.push_back(index);
  if (allowed.size() == 1) return std::nullopt;
  if (consecutive_waits_ == consecutive_waits_max) std::erase(allowed, wait_action);

  const auto state = sim::abstract_state(cluster);
  ++decisions_;
  if (table_.find(state) != nullptr) ++known_decisions_;
  const auto& action = sim::policy_actions[table_.choose(state, allowed, random_)];
  const auto kind = real_fault_of(action.kind);
  consecutive_waits_ = kind ? 0 : consecutive_waits_ + 1;
  if (!kind) return std::nullopt;

  const auto candidates = targets(action, nodes, cluster);
  planned_fault planned{.kind = *kind};
  planned.lasts = draw_fault_duration(*kind, random_);
  planned.node = candidates[random_.below(candidates.size())];
  planned.inbound = action.kind == sim::action_kind::cut_inbound;
  return chosen_fault{planned, action.name};
}

}  // namespace bv::chaos
