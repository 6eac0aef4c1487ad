// Explains why a run is not at rest. Each condition of runner::at_rest() and world::at_rest() has a reason here.
//
// The explorer tells findings apart by the words outside brackets. Names and numbers therefore stand in brackets, and
// so does every reason but the first, because the others are often its consequences.
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text/split.hpp"
#include "runtime/cluster/members.hpp"
#include "sim/region/region_host.hpp"
#include "sim/region/region_pair.hpp"
#include "sim/run/runner.hpp"

namespace bv::sim {
namespace {

/// Causes come before their consequences. Work that may be in progress at any moment comes last.
enum class unrest : std::uint8_t {
  step_limit,
  not_joined,
  node_down,
  unhealthy,
  no_leader,
  not_ready,
  member_lost,
  membership_change,
  region_command,
  region_role,
  region_follower,
  region_work,
  backup,
  unapplied,
  replicas_differ,
  mistake,
  read_model_stopped,
  read_model_behind,
  subscription_behind,
  saga,
  client,
  initial_data,
  operator_command,
  workload,
  history,
  request,
  node_busy,
};

const char* describe_unrest(unrest reason) {
  switch (reason) {
    case unrest::step_limit: return "too many steps";
    case unrest::not_joined: return "an admitted node has not joined";
    case unrest::node_down: return "a node is down";
    case unrest::unhealthy: return "a node is unhealthy";
    case unrest::no_leader: return "a shard has no leader";
    case unrest::not_ready: return "a node is not ready";
    case unrest::member_lost: return "a member counts as lost";
    case unrest::membership_change: return "a membership change has not finished";
    case unrest::region_command: return "a region command has not succeeded";
    case unrest::region_role: return "a region is fenced or has an old epoch";
    case unrest::region_follower: return "a follower region has not caught up";
    case unrest::region_work: return "a primary region has pending work";
    case unrest::backup: return "a backup has not finished";
    case unrest::unapplied: return "a replica has not applied all committed batches";
    case unrest::replicas_differ: return "replicas have different commit indexes";
    case unrest::mistake: return "the nodes have not recovered from an operator's mistake";
    case unrest::read_model_stopped: return "a read model has stopped";
    case unrest::read_model_behind: return "a read model is behind";
    case unrest::subscription_behind: return "a subscription is behind";
    case unrest::saga: return "a saga has not ended";
    case unrest::client: return "a client has not finished";
    case unrest::initial_data: return "a setup command has not finished";
    case unrest::operator_command: return "an operator command has not finished";
    case unrest::workload: return "a workload has not finished";
    case unrest::history: return "recorded events are not stored";
    case unrest::request: return "a request is in flight";
    case unrest::node_busy: return "a node is still writing or processing messages";
  }
  return "";
}

/// For each reason, what it applies to.
using unrest_details = std::map<unrest, std::vector<std::string>>;

void add_membership_unrest(world& simulated, bool has_regions, unrest_details& found) {
  const auto known = simulated.newest_members();
  if (!known) return;
  const auto& state = known->state;
  for (const auto& member : state.nodes) {
    const auto has_joined = [&](const auto& node) { return node->seated() && node->id().value == member.id; };
    if (!has_regions && std::ranges::none_of(simulated.nodes(), has_joined))
      found[unrest::not_joined].push_back(member.name);
    if (member.standing == runtime::members::standing::lost) found[unrest::member_lost].push_back(member.name);
    if (member.standing >= runtime::members::standing::leaving)
      found[unrest::membership_change].push_back(member.name + " is leaving");
  }
  if (known->version == 0) found[unrest::membership_change].push_back("the founding is not recorded");
  if (state.balancing) found[unrest::membership_change].push_back("rebalancing");
  if (const auto moving = runtime::members::unsettled(state); moving > 0)
    found[unrest::membership_change].push_back("shards that are moving: " + std::to_string(moving));
}

void add_node_unrest(sim_node& node, unrest_details& found) {
  const auto& name = node.name();
  if (!node.up()) return found[unrest::node_down].push_back(name);
  if (!node.serving()) {
    const auto health = node.actors().health();
    if (health) return found[unrest::not_ready].push_back(name);
    auto reason = unrest::unhealthy;
    if (health.error().code == "no_leader" || health.error().code == "no_majority") reason = unrest::no_leader;
    if (health.error().code == "recovering") reason = unrest::not_ready;
    return found[reason].push_back(name + ": " + describe(health.error()));
  }

  if (const auto shard = node.misplaced_shard())
    found[unrest::membership_change].push_back(name + " has not " +
                                               (node.holds(*shard) ? "released" : "copied or removed") + " shard " +
                                               std::to_string(shard->value));
  const auto metrics = node.actors().metrics();
  for (const auto& model : metrics.projections) {
    if (model.events_behind == 0) continue;
    const auto reason = model.failed.empty() ? unrest::read_model_behind : unrest::read_model_stopped;
    found[reason].push_back(model.name + " on " + name);
  }
  for (const auto& subscription : metrics.subscriptions)
    if (subscription.events_behind != 0)
      found[unrest::subscription_behind].push_back(subscription.name + " on " + name);
  if (metrics.in_flight != 0 || !node.unanswered_for(duration::zero()).empty()) found[unrest::request].push_back(name);
}

void add_replica_unrest(world& simulated, unrest_details& found) {
  std::optional<std::vector<storage::log_index>> first;
  std::vector<std::string> positions;
  bool differ = false;
  for (const auto& node : simulated.nodes()) {
    if (!simulated.belongs(*node) || !node->serving() || (node->region() && node->region()->is_follower())) continue;
    const auto indexes = node->level();
    if (!indexes) {
      found[unrest::unapplied].push_back(node->name());
      continue;
    }
    if (!first) first = indexes;
    differ = differ || indexes != first;
    auto position = node->name() + " at";
    for (const auto& index : *indexes) position += " " + std::to_string(index.value);
    positions.push_back(std::move(position));
  }
  if (differ) found[unrest::replicas_differ] = std::move(positions);
}

void add_region_unrest(region_pair& regions, unrest_details& found) {
  if (regions.operations().busy()) found[unrest::region_command].push_back(regions.operations().describe_current());
  for (const auto& host : regions.hosts()) {
    if (host->at_rest()) continue;
    auto reason = host->is_follower() ? unrest::region_follower : unrest::region_work;
    if (!host->is_current()) reason = unrest::region_role;
    found[reason].push_back(host->describe_state());
  }
}

std::string format_unrest(const unrest_details& found) {
  std::vector<std::string> parts;
  for (const auto& [reason, details] : found) {
    parts.emplace_back(describe_unrest(reason));
    if (!details.empty()) parts.back() += " (" + bv::join(details, ", ") + ")";
  }
  if (parts.empty()) return "the simulator cannot tell why";
  const std::vector<std::string> others(parts.begin() + 1, parts.end());
  return others.empty() ? parts.front() : parts.front() + " [also: " + bv::join(others, "; ") + "]";
}

}  // namespace

std::string runner::restless() {
  unrest_details found;
  if (runaway_) found.try_emplace(unrest::step_limit);
  add_membership_unrest(world_, regions_ != nullptr, found);
  for (const auto& node : world_.nodes()) {
    const bool belongs = world_.belongs(*node);
    if (belongs) add_node_unrest(*node, found);
    if ((belongs || node->region()) && (!node->idle() || node->disk().writing()))
      found[unrest::node_busy].push_back(node->name());
  }
  add_replica_unrest(world_, found);
  if (regions_) add_region_unrest(*regions_, found);
  if (operator_.busy()) found.try_emplace(unrest::mistake);
  if (faults_.busy()) found.try_emplace(unrest::backup);

  for (const auto& [node, saga] : board_.sagas_under_way())
    if (!expects_running(saga)) found[unrest::saga].emplace_back(saga.type_and_id());
  // The plan's clients come first. They have not started while the initial data is set up.
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    if (clients_[i]->done()) continue;
    if (i >= what_.clients.size())
      found.try_emplace(loose_ ? unrest::operator_command : unrest::initial_data);
    else if (loose_)
      found[unrest::client].push_back(what_.clients[i].name);
  }
  if (std::ranges::any_of(workloads_, [](const auto& load) { return !load->done(); }))
    found.try_emplace(unrest::workload);
  if (const auto entity = history_.pending(); !entity.empty()) found[unrest::history].push_back(entity);
  return format_unrest(found);
}

}  // namespace bv::sim
