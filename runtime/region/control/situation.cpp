#include "runtime/region/control/situation.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "runtime/region/control/record.hpp"

namespace bv::runtime::region {
namespace {

bool in_current_epoch(const situation& now, const standing& node) {
  return node.epoch == record_epoch(now.state) && node.record_epoch == node.epoch;
}

bool has_cut_of(const standing& outer, const standing& inner) {
  return inner.applied.empty() || std::ranges::equal(outer.applied, inner.applied, std::greater_equal<>());
}

}  // namespace

std::vector<const standing*> current_nodes(const situation& now) {
  std::vector<const standing*> nodes;
  if (in_current_epoch(now, now.self)) nodes.push_back(&now.self);
  for (const auto& other : now.peers)
    if (!other.silent && in_current_epoch(now, other.standing)) nodes.push_back(&other.standing);
  return nodes;
}

std::vector<std::string> members_lacking(const standing& node, const std::vector<const standing*>& nodes,
                                         const std::function<bool(const standing&)>& fits) {
  auto lacking = node.members;
  for (const auto* other : nodes)
    if (other->region == node.region && fits(*other)) std::erase(lacking, other->node);
  return lacking;
}

bool is_majority(const standing& node, const std::vector<std::string>& lacking) {
  return 2 * lacking.size() < node.members.size();
}

bool is_source(const situation& now, const standing& other) {
  return other.region != now.self.region && other.role != role::follower && in_current_epoch(now, other) &&
         !find_conflict(now.self, other);
}

std::vector<follow_peer> follow_peers_of(const situation& now) {
  std::vector<follow_peer> usable;
  if (!in_current_epoch(now, now.self)) return usable;
  for (const auto& [id, name, other, silent, listed] : now.peers) {
    if (is_source(now, other))
      usable.push_back({.node = id,
                        .name = name,
                        .is_primary = true,
                        .ready = other.ready,
                        .url = other.url,
                        .silent = silent,
                        .restore_epoch = other.history > now.self.history ? other.history : 0});
    else if (other.region == now.self.region && other.role == role::follower && in_current_epoch(now, other))
      usable.push_back({.node = id,
                        .name = name,
                        .ready = !silent && follow_state_of(other) != follow_state::not_following,
                        .state = follow_state_of(other),
                        .reaches_primary = other.reaches_primary,
                        .closed = timestamp{other.closed_ns}});
  }
  return usable;
}

std::vector<std::string> unfenced_members(const situation& now) {
  if (promotions_pending(now.state) == 0)
    return members_lacking(now.self, current_nodes(now), [&](const standing& member) {
      return member.role == role::fenced && member.ready && member.handover == now.state.handover;
    });
  std::vector<std::string> unfenced;
  for (const auto& other : now.peers)
    if (other.standing.region == now.self.region && other.standing.role == role::primary && !other.silent)
      unfenced.push_back(other.standing.node);
  return unfenced;
}

const standing* find_final_cut(const situation& now) {
  for (const auto* node : current_nodes(now))
    if (node->role == role::fenced && node->handover == now.state.handover && !node->final_cut.empty()) return node;
  return nullptr;
}

bool has_promotable_cut(const situation& now, bool patient) {
  const auto diverged = [](const standing& node) { return follow_state_of(node) == follow_state::diverged; };
  // The indexes of a diverged log say nothing about the others.
  auto siblings = current_nodes(now);
  std::erase_if(siblings, [&](const standing* node) {
    return node->region != now.self.region || node->role != role::follower || diverged(*node) != diverged(now.self);
  });
  const auto detached = [&](const standing& node) { return node.detached && node.handover == now.state.handover; };
  const auto on_majority = [&](const standing& holder) {
    const auto has_it = [&](const standing& node) { return detached(node) && has_cut_of(node, holder); };
    return is_majority(now.self, members_lacking(now.self, siblings, has_it));
  };
  if (!detached(now.self) || now.self.applied.empty() || !on_majority(now.self)) return false;
  if (mutated("promotion-at-own-cut")) return true;
  // A member that is down may have as much as any other. Only times are compared, because a node reads from a sibling
  // only if that has a later time: it would wait forever for batches without records.
  const auto is_not_later = [&](const standing& node) {
    return detached(node) && (node.closed_ns <= now.self.closed_ns || has_cut_of(now.self, node));
  };
  const auto may_be_later = members_lacking(now.self, siblings, is_not_later);
  if (2 * may_be_later.size() > now.self.members.size() && !mutated("promotion-ignores-absent-node")) return false;
  return std::ranges::none_of(siblings, [&](const standing* other) {
    if (!detached(*other)) return patient;
    return !has_cut_of(now.self, *other) && (patient || on_majority(*other));
  });
}

const standing* find_rejoined_sibling(const situation& now) {
  for (const auto* node : current_nodes(now))
    if (node->region == now.self.region && node->role == role::follower && find_founder(node->seat, now.self.node) &&
        node->seat.cluster == make_charter(node->seat, 1, role::follower, node->epoch).cluster)
      return node;
  return nullptr;
}

bool followers_prevent_majority(const situation& now) {
  const auto is_follower = [](const standing& node) { return node.role == role::follower; };
  const auto others = members_lacking(now.self, current_nodes(now), is_follower);
  return !others.empty() && 2 * others.size() <= now.self.members.size() && !mutated("rejoin-waits-for-followers");
}

bool rejoin_wanted(const stored& state) {
  if (promotions_pending(state) == 0) return false;
  if (promotions_pending(state) == 1 && state.record.back().planned) return true;
  return state.rejoin.id != 0 && state.rejoin.epoch == record_epoch(state);
}

}  // namespace bv::runtime::region
