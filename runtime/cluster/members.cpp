// The rules of a cluster's membership (base/schema/cluster/members.capnp). A decision is what was asked
// for, and then all that follows from it: places that have to change, a few at a time, and nodes that may go
// because no shard counts on them any more. What a shard's group does about its place is replica_reconciler's business.

#include "runtime/cluster/members.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/cluster/features.hpp"
#include "runtime/cluster/placement.hpp"

namespace bv::runtime::members {

namespace {

using decision = result<std::vector<event>>;

tl::unexpected<error> unknown_node(const std::string& name) {
  return unknown("unknown_node", "the cluster has no node " + name);
}

bool goes(const node& one) { return one.standing == standing::leaving || one.standing == standing::parting; }

/// The member of that name; of two, while one replaces the other, the one that stays.
const node* staying(const state& now, std::string_view name) {
  const node* found = nullptr;
  for (const auto& one : now.nodes)
    if (one.name == name && (!found || goes(*found))) found = &one;
  return found;
}

result<const node*> member_that_stays(const state& now, const std::string& name) {
  const auto* const found = staying(now, name);
  if (!found) return unknown_node(name);
  if (goes(*found)) return rejected("node_leaving", "node " + name + " is being removed");
  return found;
}

std::size_t count_standing(const state& now, standing how) {
  return static_cast<std::size_t>(std::ranges::count(now.nodes, how, &node::standing));
}

/// What happens, and the state that it leads to.
class story {
 public:
  story(const state& before, timestamp now) : state_(before), now_(now) {}

  void add(event happened) {
    evolve(state_, happened);
    events_.push_back(std::move(happened));
  }
  [[nodiscard]] const state& now() const { return state_; }
  [[nodiscard]] timestamp at() const { return now_; }

  /// What follows from it.
  decision end() && {
    let_go();
    while (auto next = next_place()) add(placed{next->shard, std::move(next->voters), now_});
    if (state_.balancing && unsettled(state_) == 0) add(balancing{false, now_});
    return std::move(events_);
  }

 private:
  void let_go() {
    if (unsettled(state_) > 0) return;
    std::vector<event> next;
    for (const auto& one : state_.nodes) {
      if (one.standing == standing::parting) next.emplace_back(removed{one.id, one.name, now_});
      if (one.standing == standing::leaving && !has_vote(one.id))
        next.emplace_back(stood{one.id, standing::parting, now_});
    }
    for (auto& one : next) add(std::move(one));
  }

  [[nodiscard]] bool has_vote(std::uint64_t id) const {
    return std::ranges::any_of(
        state_.shards, [id](const place& one) { return std::ranges::find(one.voters, id) != one.voters.end(); });
  }

  [[nodiscard]] std::optional<placement> next_place() const {
    const bool more = unsettled(state_) < moves_at_once;
    if (auto repair = next_repair(state_, more)) return repair;
    return state_.balancing && more ? next_balance(state_) : std::nullopt;
  }

  state state_;
  const timestamp now_;
  std::vector<event> events_;
};

void let_in(story& of, const identity& who, const std::string& zone) {
  of.add(joined{who, of.at()});
  if (!zone.empty() && knows_zones(of.now())) of.add(zoned{who.id, zone, of.at()});
  if (!of.now().balancing) of.add(balancing{true, of.at()});
}

result<void> check_newcomer(const state& now, const identity& who, std::uint64_t in_place_of) {
  if (std::ranges::find(now.removed, who.id) != now.removed.end())
    return rejected("node_removed",
                    "node " + who.name + " was permanently removed; restart it with an empty data directory");
  for (const auto& one : now.nodes)
    if (one.name == who.name && one.id != who.id && one.id != in_place_of)
      return rejected("name_taken", "the cluster has a node " + who.name + " already: replace it, or change [node] id");
  return {};
}

/// The groups still begin with bootstrap_voters(), because the charter has no zones. Existing logs are already being
/// copied to those voters, so their places are only corrected.
void balance_founding(founded& fact, const std::vector<event>& zones, bool has_history) {
  state planned;
  evolve(planned, fact);
  for (const auto& zone : zones) evolve(planned, zone);
  planned.partial = planned.balancing = true;  // for the more thorough balancing
  const auto places =
      has_history || zones.empty() ? final_places(std::move(planned)) : zoned_places(std::move(planned));
  for (std::size_t i = 0; i < places.size(); ++i)
    if (places[i].voters != fact.shards[i].voters) fact.shards[i] = {.voters = places[i].voters, .settled = false};
}

decision on(const state& now, const found& wish, const context& about) {
  // A log that was restored tells of a cluster that is no more.
  if (!now.nodes.empty() && now.cluster == wish.cluster) return std::vector<event>{};
  founded fact{
      .cluster = wish.cluster, .replicas = wish.replicas, .nodes = wish.founders, .shards = {}, .at = about.now};
  std::vector<std::uint64_t> ids;
  for (const auto& one : wish.founders) ids.push_back(one.id);
  for (std::uint16_t i = 0; i < wish.shards; ++i)
    fact.shards.push_back({.voters = bootstrap_voters(i, wish.replicas, ids), .revision = 0, .settled = !wish.history});
  const auto is_current = [](const identity& who) { return who.feature_level >= level_of(feature::partial_copies); };
  if (!std::ranges::all_of(fact.nodes, is_current)) return std::vector<event>{std::move(fact)};
  std::vector<event> events;
  for (std::size_t i = 0; i < std::min(ids.size(), wish.zones.size()); ++i)
    if (!wish.zones[i].empty()) events.emplace_back(zoned{ids[i], wish.zones[i], about.now});
  if (wish.partial || !events.empty()) balance_founding(fact, events, wish.history);
  events.emplace(events.begin(), std::move(fact));
  if (wish.partial) events.emplace_back(copies_changed{true, about.now});
  return events;
}

decision on(const state& now, const join& wish, const context& about) {
  if (find(now, wish.node.id)) return std::vector<event>{};
  BV_TRY(check_newcomer(now, wish.node, 0));
  story of(now, about.now);
  let_in(of, wish.node, wish.zone);
  return std::move(of).end();
}

decision on(const state& now, const replace& wish, const context& about) {
  if (find(now, wish.node.id)) return std::vector<event>{};
  BV_ASSIGN(const auto* const old, member_that_stays(now, wish.name));
  BV_TRY(check_newcomer(now, wish.node, old->id));
  story of(now, about.now);
  of.add(stood{old->id, standing::leaving, about.now});
  let_in(of, wish.node, wish.zone);
  return std::move(of).end();
}

decision on(const state& now, const drain& wish, const context& about) {
  BV_ASSIGN(const auto* const who, member_that_stays(now, wish.name));
  if (who->standing == standing::draining) return std::vector<event>{};
  if (count_standing(now, standing::active) == (who->standing == standing::active ? 1U : 0U))
    return rejected("too_few_nodes", "no other node can take over the shards that " + wish.name + " leads");
  story of(now, about.now);
  of.add(stood{who->id, standing::draining, about.now});
  return std::move(of).end();
}

decision on(const state& now, const resume& wish, const context& about) {
  BV_ASSIGN(const auto* const who, member_that_stays(now, wish.name));
  if (who->standing != standing::draining) return std::vector<event>{};
  story of(now, about.now);
  of.add(stood{who->id, standing::active, about.now});
  if (!now.balancing) of.add(balancing{true, about.now});
  return std::move(of).end();
}

decision on(const state& now, const remove& wish, const context& about) {
  const auto* const who = staying(now, wish.name);
  if (!who) return unknown_node(wish.name);
  if (goes(*who)) return std::vector<event>{};
  const auto left = now.nodes.size() - static_cast<std::size_t>(std::ranges::count_if(now.nodes, goes)) - 1;
  if (left == 0 || (left < now.replicas && !wish.fewer_replicas))
    return rejected("too_few_nodes", "without " + wish.name + " there are " + std::to_string(left) + " nodes for " +
                                         std::to_string(now.replicas) +
                                         " replicas of each shard: replace it, or pass --fewer-replicas");
  if (who->standing == standing::active && count_standing(now, standing::active) == 1)
    return rejected("too_few_nodes", "no other node can take over the shards that " + wish.name + " leads");
  story of(now, about.now);
  of.add(stood{who->id, standing::leaving, about.now});
  if (now.partial && !now.balancing) of.add(balancing{true, about.now});
  return std::move(of).end();
}

decision on(const state& now, const rebalance& cmd, const context& about) {
  story of(now, about.now);
  // A repeated standing ends a lost node's claim to its old shards.
  for (const auto& member : now.nodes)
    if (now.partial && member.standing == standing::lost) of.add(stood{member.id, standing::lost, about.now});
  for (auto& step : balance_sizes(of.now(), cmd.shard_bytes))
    of.add(placed{step.shard, std::move(step.voters), about.now});
  if (!now.balancing) of.add(balancing{true, about.now});
  return std::move(of).end();
}

decision on(const state& now, const set_replicas& cmd, const context& ctx) {
  if (cmd.replicas == now.replicas) return std::vector<event>{};
  BV_TRY(check_supports_replica_changes(now));
  const auto nodes = now.nodes.size() - static_cast<std::size_t>(std::ranges::count_if(now.nodes, goes));
  if (cmd.replicas > now.replicas && cmd.replicas > nodes)
    return rejected("too_few_nodes", std::to_string(nodes) + " nodes cannot hold " + std::to_string(cmd.replicas) +
                                         " replicas of each shard: add nodes with `bv admin join` first");
  if (cmd.replicas < now.replicas && !cmd.fewer_replicas)
    return rejected("fewer_replicas", "going from " + std::to_string(now.replicas) + " to " +
                                          std::to_string(cmd.replicas) + " replicas can reduce fault tolerance" +
                                          (!now.partial        ? ""
                                           : cmd.replicas == 1 ? ", and deletes all but one copy of each shard"
                                                               : ", and deletes copies") +
                                          ": pass --fewer-replicas to confirm");
  story change(now, ctx.now);
  change.add(replicas_changed{cmd.replicas, ctx.now});
  if (!now.balancing) change.add(balancing{true, ctx.now});
  return std::move(change).end();
}

decision on(const state& now, const set_copies& cmd, const context& ctx) {
  if (cmd.partial == now.partial) return std::vector<event>{};
  BV_TRY(check_supports_partial_copies(now));
  return std::vector<event>{copies_changed{cmd.partial, ctx.now}};
}

decision on(const state& now, const prefer& wish, const context& about) {
  if (wish.shard >= now.shards.size())
    return unknown("unknown_shard", "the shard must be between 0 and " + std::to_string(now.shards.size() - 1),
                   "shard");
  BV_ASSIGN(const auto* const who, member_that_stays(now, wish.name));
  auto voters = now.shards[wish.shard].voters;
  const auto at = std::ranges::find(voters, who->id);
  if (at == voters.end())
    return rejected("not_a_voter", "node " + wish.name + " is not a voter of shard " + std::to_string(wish.shard));
  if (who->standing != standing::active)
    return rejected("node_not_active", "node " + wish.name + " is not active and cannot lead a shard");
  if (at == voters.begin()) return std::vector<event>{};
  std::rotate(voters.begin(), at, at + 1);
  return std::vector<event>{placed{wish.shard, std::move(voters), about.now}};
}

decision on(const state& now, const lose& wish, const context& about) {
  const auto* const who = find(now, wish.id);
  if (!who || who->standing != standing::active || !can_lose_node(now)) return std::vector<event>{};
  story of(now, about.now);
  of.add(stood{who->id, standing::lost, about.now});
  return std::move(of).end();
}

/// A node that was lost only has to catch up with its old shards. Any others would have to be copied.
void return_votes(story& change, const state& before, std::uint64_t id) {
  for (std::size_t i = 0; i < before.shards.size(); ++i) {
    const auto& shard = before.shards[i];
    const auto entry = std::ranges::find(shard.substitutes, id, &substitute::absent);
    if (entry == shard.substitutes.end()) continue;
    auto voters = shard.voters;
    std::ranges::replace(voters, entry->voter, id);
    change.add(placed{static_cast<std::uint16_t>(i), std::move(voters), change.at()});
  }
}

decision on(const state& now, const regain& wish, const context& about) {
  const auto* const who = find(now, wish.id);
  if (!who) return std::vector<event>{};
  story of(now, about.now);
  const auto& zone = knows_zones(now) ? wish.zone : who->zone;
  if (wish.feature_level != who->feature_level || wish.address != who->address)
    of.add(described{wish.id, wish.feature_level, wish.address, about.now});
  if (zone != who->zone) of.add(zoned{wish.id, zone, about.now});
  if (who->standing == standing::lost) {
    of.add(stood{wish.id, standing::active, about.now});
    return_votes(of, now, wish.id);
  }
  if ((who->standing == standing::lost || zone != who->zone) && !now.balancing) of.add(balancing{true, about.now});
  return std::move(of).end();
}

decision on(const state& now, const settle& wish, const context& about) {
  if (wish.shard >= now.shards.size()) return std::vector<event>{};
  const auto& shard = now.shards[wish.shard];
  if (shard.settled || shard.revision != wish.revision) return std::vector<event>{};
  story of(now, about.now);
  of.add(settled{wish.shard, wish.revision, about.now});
  return std::move(of).end();
}

}  // namespace

decision decide(const state& now, const command& asked, const context& about) {
  if (now.nodes.empty() && !std::holds_alternative<found>(asked))
    return failure(error_kind::unavailable, "not_founded",
                   "the cluster has not been founded yet; retry shortly");  // they are about to
  return std::visit([&](const auto& wish) { return on(now, wish, about); }, asked);
}

entity_key key() { return entity_key::trusted("default", "cluster", "members"); }

std::unique_ptr<aggregate_type> make_type() { return std::make_unique<typed_aggregate<contract>>(); }

const node* find(const state& now, std::uint64_t id) {
  const auto found = std::ranges::find(now.nodes, id, &node::id);
  return found == now.nodes.end() ? nullptr : &*found;
}

const node* find(const state& now, std::string_view name) { return staying(now, name); }

std::uint32_t feature_level(const state& now) {
  const auto lowest = std::ranges::min_element(now.nodes, {}, &node::feature_level);
  return lowest == now.nodes.end() ? 0 : lowest->feature_level;
}

result<void> check_supports_replica_changes(const state& now) {
  for (const auto& member : now.nodes)
    if (member.feature_level < level_of(feature::replica_changes))
      return failure(error_kind::unavailable, "cluster_upgrading",
                     "node " + member.name +
                         " is not known to support a change of replicas: upgrade it, or retry if it has just started");
  return {};
}

result<void> check_supports_partial_copies(const state& now) {
  for (const auto& member : now.nodes)
    if (member.feature_level < level_of(feature::partial_copies))
      return failure(error_kind::unavailable, "cluster_upgrading",
                     "node " + member.name +
                         " is not known to support partial copies: upgrade it, or retry if it has just started");
  return {};
}

bool knows_zones(const state& now) { return feature_level(now) >= level_of(feature::partial_copies); }

/// Without a node to vote in its place it is better to go on counting on it. With fewer than three replicas, its shards
/// have no quorum that could make a new copy.
bool can_lose_node(const state& now) {
  return count_standing(now, standing::active) > now.replicas && (!now.partial || now.replicas >= 3);
}

result<state> forecast(state now, const command& cmd, const context& ctx) {
  BV_ASSIGN(const auto events, decide(now, cmd, ctx));
  for (const auto& happened : events) evolve(now, happened);
  now.shards = final_places(now);
  return now;
}

std::size_t unsettled(const state& now) {
  return static_cast<std::size_t>(std::ranges::count(now.shards, false, &place::settled));
}

}  // namespace bv::runtime::members
