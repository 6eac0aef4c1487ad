#include "sim/explore/policy_driver.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/assert.hpp"

namespace bv::sim::explorer {
namespace {

/// The nth hit of a probe leads to a decision with the probability 1 / (n * this).
constexpr std::uint64_t hits_per_decision = 3;

/// Up to 60 ms, 600 ms or 6 s, with equal probability: some bugs need a very short fault.
duration fault_length(runtime::random_source& random) {
  std::uint64_t longest_ms = 6000;
  for (auto tenths = random.below(3); tenths > 0; --tenths) longest_ms /= 10;
  return std::chrono::milliseconds{static_cast<std::int64_t>(1 + random.below(longest_ms))};
}

}  // namespace

fault fault_of(const concrete_action& chosen, trigger when, const topology& where) {
  using std::chrono::milliseconds;
  runtime::random_source random(chosen.seed);
  const auto lasts = fault_length(random);
  const auto on_node = [&](fault_action action) { return fault{std::move(when), chosen.node, std::move(action)}; };
  link_fault link{.a = target_name(chosen.node),
                  .b = std::string(where.clustered() ? others_name : std::string_view("clients")),
                  .one_way = false,
                  .conditions = {},
                  .lasts = lasts};
  const auto kind = policy_actions.at(chosen.action).kind;
  if (where.nodes > 1 && kind != action_kind::isolate && random.below(2) == 0)
    if (const auto peer = static_cast<std::uint16_t>(random.below(where.nodes)); peer != chosen.node)
      link.b = target_name(peer);
  switch (kind) {
    case action_kind::wait: BV_ASSERT(false, "waiting is not a fault"); break;
    case action_kind::crash: return on_node(crash_fault{.down = lasts});
    case action_kind::stop: return on_node(stop_fault{lasts});
    case action_kind::pause: return on_node(pause_fault{lasts});
    case action_kind::disk_full: return on_node(disk_full_fault{lasts});
    case action_kind::slow_disk: return on_node(slow_disk_fault{lasts, {milliseconds{20}, milliseconds{400}}});
    case action_kind::clock: {
      // As in the search space, the clocks of two regions stay close.
      const auto jump = where.has_regions() ? std::min<duration>(lasts, milliseconds{1000}) : lasts;
      return on_node(clock_fault{{random.below(2) == 0 ? jump : -jump, 0}});
    }
    case action_kind::isolate: link.conditions.cut = true; break;
    case action_kind::cut_inbound: std::swap(link.a, link.b); [[fallthrough]];
    case action_kind::cut_outbound: link.one_way = link.conditions.cut = true; break;
    case action_kind::lose: link.conditions.loss_percent = random.below(2) == 0 ? 20 : 50; break;
    case action_kind::delay: link.conditions.delay = {milliseconds{1}, milliseconds{400}}; break;
  }
  return {std::move(when), 0, std::move(link)};
}

policy_driver::policy_driver(const search_model& model, const plan& base, fault_handler on_fault)
    : model_(model),
      where_(base.where),
      on_fault_(std::move(on_fault)),
      random_(runtime::derive_seed(base.seed, "policy")),
      interval_(std::chrono::seconds{std::int64_t{1} << random_.below(3)}) {
  for (std::size_t action = 0; action < policy_actions.size(); ++action)
    if (where_.clustered() || policy_actions[action].target == action_target::leader) allowed_.push_back(action);
}

std::vector<fault> policy_driver::choose(const decision_point& point) {
  if (decisions_.steps.size() == decisions_max) return {};
  if (!point.probe.empty() && random_.below(++probe_hits_[std::string(point.probe)] * hits_per_decision) != 0)
    return {};
  auto state = std::to_string(point.state).append(" ").append(point.probe);
  // In a state that is new, the experience with the cluster's part of it is better than none.
  const auto action = model_.faults.find(state) != nullptr
                          ? model_.faults.choose(state, allowed_, random_)
                          : model_.cluster_faults.choose(point.cluster_text, allowed_, random_);
  decisions_.steps.push_back({std::move(state), action});
  decisions_.cluster_steps.push_back({std::string(point.cluster_text), action});
  if (policy_actions[action].kind == action_kind::wait) return {};
  last_ = {action, node_for(policy_actions[action].target, point), random_.next()};
  return {fault_of(last_, {}, where_)};
}

std::uint16_t policy_driver::node_for(action_target target, const decision_point& point) {
  const auto& nodes = point.cluster.nodes;
  if (target == action_target::follower) {
    std::vector<std::uint16_t> followers;
    for (std::size_t node = 0; node < nodes.size(); ++node)
      if (nodes[node].up && nodes[node].shards_led == 0) followers.push_back(static_cast<std::uint16_t>(node));
    return followers.empty() ? the_follower : followers[random_.below(followers.size())];
  }
  if (where_.clustered() && !point.cluster.leaderless) return the_leader;
  // During an election, this is the candidate.
  if (!point.probe.empty()) return the_reporter;
  return static_cast<std::uint16_t>(random_.below(std::max<std::size_t>(nodes.size(), 1)));
}

}  // namespace bv::sim::explorer
