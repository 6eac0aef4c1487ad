#include "tools/server/node/cluster/placement_report.hpp"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>

#include "runtime/cluster/placement.hpp"

namespace bv::tools {
namespace {

using member_state = runtime::members::state;

/// A follower of a busy shard is always a little behind.
constexpr std::uint64_t copied_batches_behind_max = 64;

std::string counted(std::size_t count, const char* noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string mebibytes_text(std::uint64_t size_bytes) { return std::to_string((size_bytes + (1 << 19)) >> 20) + " MiB"; }

std::string describe_zone_loss(const std::string& zone, const runtime::zone_loss& loss, const member_state& state) {
  auto text = "the loss of zone " + zone + " would stop " + std::to_string(loss.without_quorum) + " of " +
              counted(state.shards.size(), "shard");
  if (state.partial && loss.without_voter > 0) text += ", and leave no copy of " + std::to_string(loss.without_voter);
  return text;
}

}  // namespace

std::vector<shard_move> moves_of(const runtime::cluster_status& cluster) {
  std::vector<shard_move> moves;
  if (!cluster.members) return moves;
  const auto& state = cluster.members->state;
  for (std::size_t i = 0; i < std::min(cluster.shards.size(), state.shards.size()); ++i) {
    const auto& shard = cluster.shards[i];
    // A leader's report can be older than the membership.
    if (shard.followers.empty() || (state.partial && state.shards[i].settled)) continue;
    for (const auto& member : state.nodes) {
      if (!is_placed_on(state, i, member.id)) continue;
      const auto follower =
          std::ranges::find(shard.followers, runtime::node_id{member.id}, &runtime::follower_status::node);
      const bool is_added = follower != shard.followers.end();
      if (is_added && follower->votes) continue;
      if (is_added && !state.partial && follower->entries_behind <= copied_batches_behind_max) continue;
      if (is_added && state.shards[i].settled && member.standing == runtime::members::standing::lost) continue;
      const auto batches = shard.committed.value;
      moves.push_back({i, member.id, is_added ? batches - std::min(batches, follower->entries_behind) : 0, batches});
    }
  }
  return moves;
}

std::vector<std::string> zone_warnings(const member_state& state) {
  std::vector<std::string> warnings;
  const auto losses = runtime::zone_losses(state);
  if (losses.empty()) return warnings;
  for (const auto& member : state.nodes)
    if (member.zone.empty() && member.standing < runtime::members::standing::leaving)
      warnings.push_back("node " + member.name + " has no [node] zone, so it counts as a zone of its own");
  for (const auto& [zone, loss] : losses)
    for (auto other = losses.upper_bound(zone); other != losses.end(); ++other)
      if (::strcasecmp(zone.c_str(), other->first.c_str()) == 0)
        warnings.push_back(
            fmt::format("the zones {} and {} differ only in case, but count as two", zone, other->first));
  // A cluster in one zone is not meant to survive it, and a rebalancing may be about to spread the replicas.
  if (losses.size() == 1 || state.balancing) return warnings;
  for (const auto& [zone, loss] : losses)
    if (loss.without_quorum > 0) warnings.push_back(describe_zone_loss(zone, loss, state));
  return warnings;
}

std::vector<std::string> placement_warnings(const placement_survey& seen) {
  const auto& state = seen.cluster.members->state;
  auto warnings = zone_warnings(state);
  for (const auto& member : state.nodes) {
    const auto* const facts = seen.facts_of(member.id);
    if (!facts) continue;
    bool lacks_shard = false;
    for (std::size_t i = 0; i < state.shards.size(); ++i)
      lacks_shard =
          lacks_shard || (is_placed_on(state, i, member.id) && !facts->held.contains(static_cast<std::uint16_t>(i)));
    if (lacks_shard && facts->room_bytes() == 0)
      warnings.push_back("node " + member.name +
                         " has no room for its new shards: free or enlarge its disk, or drain it");
    if (state.partial && facts->format < 2)
      warnings.push_back("node " + member.name + " cannot drop copies: remove its [storage] format, and restart it");
  }
  return warnings;
}

std::vector<std::string> describe_redundancy(const member_state& state) {
  const auto voters = std::max<std::size_t>(runtime::voters_wanted(state), 1);
  const auto copies = state.partial ? voters : state.nodes.size();
  const auto tolerated = (voters - 1) / 2;
  std::vector<std::string> lines{"each of the " + counted(state.shards.size(), "shard") + " is stored on " +
                                 std::to_string(copies) + " of " + counted(state.nodes.size(), "node")};
  lines.push_back(tolerated == 0 ? "the failure of one node can stop a shard until that node returns"
                                 : "every shard keeps working if " + counted(tolerated, "node") +
                                       (tolerated == 1 ? " fails" : " fail"));
  lines.push_back(copies == 1
                      ? "the loss of one disk loses its shards: only a backup restores them"
                      : "the loss of " + counted(copies, "disk") + " can lose a shard: only a backup restores it");
  const auto losses = runtime::zone_losses(state);
  if (losses.empty()) lines.emplace_back("no node has a [node] zone, so one zone may have all replicas of a shard");
  const auto lines_before = lines.size();
  for (const auto& [zone, loss] : losses)
    if (loss.without_quorum > 0) lines.push_back(describe_zone_loss(zone, loss, state));
  if (!losses.empty() && lines.size() == lines_before)
    lines.emplace_back("every shard keeps working if one zone fails");
  return lines;
}

bool are_copies_in_place(const placement_survey& seen) {
  const auto& state = seen.cluster.members->state;
  for (const auto& peer : seen.cluster.nodes) {
    const auto* const facts = seen.facts_of(peer.node.value);
    if (!facts && !peer.facts.empty()) return false;  // it is still measuring
    for (std::size_t i = 0; facts && i < state.shards.size(); ++i)
      if (facts->held.contains(static_cast<std::uint16_t>(i)) != is_placed_on(state, i, peer.node.value)) return false;
  }
  return true;
}

result<void> check_room(const placement_survey& seen, const member_state& planned) {
  for (const auto& member : planned.nodes) {
    const auto* const facts = seen.facts_of(member.id);
    if (!facts) continue;
    std::uint64_t needed_bytes = 0;
    for (std::size_t i = 0; i < planned.shards.size(); ++i)
      if (is_placed_on(planned, i, member.id) && !is_placed_on(seen.cluster.members->state, i, member.id))
        needed_bytes += seen.load_of(i).value_or(shard_load{}).log_bytes;
    needed_bytes += needed_bytes / 2;  // for the entity index and the shards' read models
    if (needed_bytes > facts->room_bytes())
      return failure(error_kind::conflict, "no_room",
                     "node " + member.name + " would get shards of about " + mebibytes_text(needed_bytes) +
                         ", but has room for " + mebibytes_text(facts->room_bytes()) +
                         ": free or enlarge its disk, or add a node first");
  }
  return {};
}

result<void> check_not_last_copy(const runtime::cluster_status& cluster, const std::string& name) {
  const auto& state = cluster.members->state;
  const auto* const member = runtime::members::find(state, name);
  if (!state.partial || !member) return {};
  const auto peer = std::ranges::find(cluster.nodes, runtime::node_id{member->id}, &runtime::peer_status::node);
  if (peer != cluster.nodes.end() && peer->lives) return {};
  const auto is_up = [&](std::uint64_t id) {
    return std::ranges::any_of(cluster.nodes,
                               [id](const auto& other) { return other.node.value == id && other.lives; });
  };
  for (std::size_t i = 0; i < state.shards.size(); ++i) {
    // A substitute has no vote yet in a shard without a leader.
    auto voters = state.shards[i].voters;
    for (const auto& [absent, voter] : state.shards[i].substitutes)
      if (!state.shards[i].settled) std::ranges::replace(voters, voter, absent);
    const auto up = std::ranges::count_if(voters, is_up);
    if (std::ranges::count(voters, member->id) == 0 || cluster.shards[i].leader.value != 0 ||
        2 * up > std::ssize(voters))
      continue;
    return failure(error_kind::conflict, "last_copy",
                   "node " + name + " is down, and shard " + std::to_string(i) +
                       (up == 0 ? " has no copy on a running node" : " has no quorum without it") +
                       ": start its replicas with their data directories, or restore the cluster from " +
                       (up == 0 ? "a backup" : "a new `bv admin backup --as-is`"));
  }
  return {};
}

}  // namespace bv::tools
