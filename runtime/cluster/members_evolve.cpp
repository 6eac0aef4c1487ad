// What the events of a cluster's membership do to its state. members.cpp decides them.
#include <algorithm>
#include <utility>

#include "runtime/cluster/members.hpp"

namespace bv::runtime::members {
namespace {

void insert(state& into, const identity& who, timestamp at) {
  node made{.id = who.id,
            .name = who.name,
            .address = who.address,
            .standing = standing::active,
            .feature_level = who.feature_level,
            .since = at};
  const auto where = std::ranges::upper_bound(into.nodes, made.name, {}, &node::name);
  into.nodes.insert(where, std::move(made));
}

node* mutable_node(state& of, std::uint64_t id) {
  const auto found = std::ranges::find(of.nodes, id, &node::id);
  return found == of.nodes.end() ? nullptr : &*found;
}

/// Every group has to be looked at again.
void unsettle(state& of) {
  for (auto& shard : of.shards) {
    ++shard.revision;
    shard.settled = false;
  }
}

std::vector<std::uint64_t> missing_from(const std::vector<std::uint64_t>& others, std::vector<std::uint64_t> voters) {
  std::erase_if(voters, [&](std::uint64_t id) { return std::ranges::find(others, id) != others.end(); });
  return voters;
}

void track_substitutes(const state& now, place& shard, const std::vector<std::uint64_t>& voters) {
  const auto gone = missing_from(voters, shard.voters), added = missing_from(shard.voters, voters);
  for (std::size_t i = 0; i < std::min(gone.size(), added.size()); ++i) {
    // If a substitute was lost too, two nodes claim one vote. The earlier claim prevails.
    auto& claims = shard.substitutes;
    const auto is_of_this_vote = [&](const substitute& entry) { return entry.voter == gone[i]; };
    const bool has_copy = shard.settled || std::ranges::none_of(claims, is_of_this_vote);
    claims.erase(
        std::remove_if(std::ranges::find(claims, added[i], &substitute::absent), claims.end(), is_of_this_vote),
        claims.end());
    for (auto& entry : claims)
      if (is_of_this_vote(entry)) entry.voter = added[i];
    if (const auto* const who = find(now, gone[i]); who && who->standing == standing::lost && has_copy)
      shard.substitutes.push_back({gone[i], added[i]});
  }
  std::erase_if(shard.substitutes, [&](const substitute& entry) {
    return std::ranges::count(voters, entry.absent) > 0 || std::ranges::count(voters, entry.voter) == 0;
  });
}

void apply(state& to, const founded& fact) {
  to = {};
  to.cluster = fact.cluster;
  to.replicas = fact.replicas;
  to.shards = fact.shards;
  for (const auto& one : fact.nodes) insert(to, one, fact.at);
}
void apply(state& to, const joined& fact) {
  insert(to, fact.node, fact.at);
  unsettle(to);
}
void apply(state& to, const stood& fact) {
  auto* const who = mutable_node(to, fact.id);
  if (!who) return;
  who->standing = fact.standing;
  who->since = fact.at;
  for (auto& shard : to.shards)
    std::erase_if(shard.substitutes, [&](const substitute& entry) { return entry.absent == fact.id; });
  if (fact.standing == standing::parting) unsettle(to);
}
void apply(state& to, const described& fact) {
  auto* const who = mutable_node(to, fact.id);
  if (!who) return;
  who->feature_level = fact.feature_level;
  who->address = fact.address;
}
void apply(state& to, const zoned& fact) {
  if (auto* const who = mutable_node(to, fact.id)) who->zone = fact.zone;
}
void apply(state& to, const placed& fact) {
  auto& shard = to.shards.at(fact.shard);
  if (to.partial) track_substitutes(to, shard, fact.voters);
  shard.voters = fact.voters;
  ++shard.revision;
  shard.settled = false;
}
void apply(state& to, const settled& fact) { to.shards.at(fact.shard).settled = true; }
void apply(state& to, const balancing& fact) { to.balancing = fact.on; }
void apply(state& to, const replicas_changed& fact) { to.replicas = fact.replicas; }
void apply(state& to, const copies_changed& fact) {
  to.partial = fact.partial;
  for (auto& shard : to.shards) shard.substitutes.clear();
  unsettle(to);
}
void apply(state& to, const removed& fact) {
  std::erase_if(to.nodes, [&](const node& one) { return one.id == fact.id; });
  to.removed.push_back(fact.id);
  if (to.removed.size() > removed_max) to.removed.erase(to.removed.begin());
}

}  // namespace

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& fact) { apply(now, fact); }, happened);
}

}  // namespace bv::runtime::members
