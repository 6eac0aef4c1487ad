#include "sim/run/feedback/state_tracker.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/hash.hpp"
#include "base/schema/sagas/saga.hpp"
#include "runtime/cluster/members.hpp"
#include "sim/checkers/read_events.hpp"
#include "sim/world/region/node_region.hpp"

namespace bv::sim {
namespace {

/// Later steps of a saga count as this one, because a workflow may loop.
constexpr std::uint32_t distinct_saga_steps_max = 12;
/// An undisturbed node responds sooner.
constexpr duration waiting_request_age = std::chrono::milliseconds{20};
constexpr std::uint64_t distinct_term_gap_max = 2;

/// What each node says of its cluster, by number. Empty for a node that is down, stopping or alone.
using node_statuses = std::vector<runtime::cluster_status>;

/// Of the nodes in the cluster of node `member`, the one that leads the shard in the highest term.
std::optional<std::uint16_t> newest_leader(const node_statuses& statuses, const topology& where, std::uint16_t member,
                                           std::size_t shard) {
  std::optional<std::uint16_t> leader;
  for (std::uint16_t node = 0; node < where.nodes; ++node) {
    const auto& shards = statuses[node].shards;
    if (where.region_of(node) != where.region_of(member) || shard >= shards.size() || !shards[shard].serving) continue;
    if (!leader || shards[shard].term > statuses[*leader].shards[shard].term) leader = node;
  }
  return leader;
}

/// How a node's replicas differ from their leaders: the most of any shard.
struct replica_gaps {
  std::uint16_t shards_led = 0;
  std::uint64_t entries = 0, terms = 0;
  bool leaderless = false, deposed = false, repairing = false;
};

replica_gaps gaps_of(const sim_node& node, const node_statuses& statuses, const topology& where) {
  replica_gaps gaps;
  const auto& shards = statuses[node.number()].shards;
  for (std::size_t shard = 0; shard < shards.size(); ++shard) {
    const auto& own = shards[shard];
    const auto leader = newest_leader(statuses, where, node.number(), shard);
    gaps.repairing |= own.repairing;
    gaps.leaderless |= !leader;
    if (!leader) continue;
    if (*leader == node.number()) {
      ++gaps.shards_led;
      continue;
    }
    const auto& led = statuses[*leader].shards[shard];
    gaps.deposed |= own.serving;
    gaps.terms = std::max(gaps.terms, std::max(own.term, led.term).value - std::min(own.term, led.term).value);
    for (const auto& follower : led.followers)
      if (follower.node == node.id()) gaps.entries = std::max(gaps.entries, follower.entries_behind);
  }
  return gaps;
}

/// Of a node's links to other nodes, those that are cut in either direction.
struct cut_links {
  bool any = false;       ///< also those to another region
  bool isolates = false;  ///< the rest leave it without a majority of the nodes of its region
};

cut_links cut_links_of(const sim_node& node, world& in, const topology& where) {
  cut_links cuts;
  std::size_t members = 0, reached = 0;  // both include the node itself
  for (const auto& other : in.nodes()) {
    const bool is_cut = in.net().is_cut(node.name(), other->name()) || in.net().is_cut(other->name(), node.name());
    cuts.any |= is_cut;
    if (where.region_of(other->number()) != where.region_of(node.number())) continue;
    ++members;
    if (!is_cut) ++reached;
  }
  cuts.isolates = where.clustered() && reached <= members / 2;
  return cuts;
}

/// The node's abstract state, with what only the simulator can see.
std::string detailed_state(sim_node& node, const node_state& state, const replica_gaps& gaps, const cut_links& cuts) {
  auto text = abstract_state(state);
  const auto add = [&text](bool condition, const char* word) { text += condition ? word : ""; };
  add(state.shards_led > 0, "+leads");
  add(cuts.any, "+cut");
  add(gaps.entries > 1, "+behind");
  add(gaps.deposed, "+deposed");
  add(gaps.repairing, "+repairing");
  add(node.stopping(), "+stopping");
  add(!node.unanswered_for(waiting_request_age).empty(), "+requests");
  add(node.disk().failing(), "+disk");
  add(node.region() != nullptr && node.region()->is_follower(), "+mirror");
  add(node.region() != nullptr && !node.region()->is_current(), "+former");
  return text + std::to_string(std::min(gaps.terms, distinct_term_gap_max));
}

}  // namespace

void state_tracker::begin() {
  began_ = world_.time().now();
  sample();
}

std::uint64_t state_tracker::note(const std::string& description, timestamp at) {
  const auto key = hash64(description);
  if (began_ != timestamp{} && at >= began_ && first_reached_.size() < run_feedback::states_max)
    first_reached_.try_emplace(key, at - began_);
  return key;
}

void state_tracker::sample() {
  const auto& nodes = world_.nodes();
  node_statuses statuses;
  statuses.reserve(nodes.size());
  for (const auto& node : nodes)
    statuses.push_back(node->up() && !node->stopping() ? node->actors().cluster() : runtime::cluster_status{});

  cluster_ = {.nodes = {}, .leaderless = where_.clustered() && std::ranges::none_of(nodes, &sim_node::up)};
  std::vector<std::string> details;
  for (const auto& node : nodes) {
    const auto& members = statuses[node->number()].members;
    const auto gaps = gaps_of(*node, statuses, where_);
    const bool is_alone = node->up() && !node->stopping() && !members;
    const auto cuts = cut_links_of(*node, world_, where_);
    cluster_.nodes.push_back({.up = node->up(),
                              .paused = node->paused(),
                              .isolated = cuts.isolates,
                              .ready = !node->stopping() && node->serving(),
                              .shards_led = is_alone ? std::uint16_t{1} : gaps.shards_led,
                              .entries_behind = gaps.entries});
    cluster_.leaderless |= gaps.leaderless;
    details.push_back(detailed_state(*node, cluster_.nodes.back(), gaps, cuts));
    if (!members) continue;
    cluster_.changing |= runtime::members::unsettled(members->state) > 0;
    if (const auto* const self = runtime::members::find(members->state, node->id().value))
      details.back().append("+").append(std::to_string(static_cast<int>(self->standing)));
  }
  cluster_text_ = abstract_state(cluster_);
  std::ranges::sort(details);
  auto description = "nodes " + cluster_text_;
  for (const auto& detail : details) description.append("|").append(detail);
  key_ = note(description, world_.time().now());
}

void state_tracker::on_record(const observed_record& record) {
  auto& entity = entities_[{record.node, record.entity}];
  std::string subject(record.entity.type());
  if (subject == "saga") {
    for_each_event<sagas::run::contract>(record, [&entity](const sagas::run::event& event) {
      if (const auto* started = std::get_if<sagas::run::started>(&event)) entity.saga = started->definition;
      if (const auto* done = std::get_if<sagas::run::step_done>(&event)) entity.steps_done = done->step + 1U;
    });
    subject += " " + entity.saga + " " + std::to_string(std::min(entity.steps_done, distinct_saga_steps_max));
  }
  const auto now = world_.time().now();
  for (const auto& event : record.events) {
    const auto description = subject + " " + std::string(event.name);
    note("event " + description + " after " + entity.last_event, now);
    note("event " + description + " in " + cluster_text_, now);
    entity.last_event = event.name;
  }
}

void state_tracker::on_probe(std::string_view name) {
  note("probe " + std::string(name) + " in " + cluster_text_, world_.time().now());
}

std::vector<reached_state> state_tracker::finish(const std::vector<operation>& history) {
  for (const auto& request : history)
    if (const auto* const refused = std::get_if<operation::refused>(&request.outcome))
      note("rejection " + std::string(request.entity.type()) + " " + request.command + " " + refused->why.code,
           request.returned);
  std::vector<reached_state> states;
  states.reserve(first_reached_.size());
  for (const auto& [key, first_at] : first_reached_) states.push_back({key, first_at});
  std::ranges::sort(states, {}, [](const reached_state& state) { return std::pair(state.first_at, state.key); });
  return states;
}

}  // namespace bv::sim
