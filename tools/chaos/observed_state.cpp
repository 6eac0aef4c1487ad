#include "tools/chaos/observed_state.hpp"

#include <algorithm>

namespace bv::chaos {
namespace {

/// Only a node's claim about itself counts: its followers still name it for a while after it has been killed.
std::optional<std::size_t> observed_leader(const std::vector<node_observation>& nodes, std::size_t shard) {
  std::optional<std::size_t> leader;
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    const auto& shards = nodes[node].view.shards;
    if (shard >= shards.size() || shards[shard].leader != nodes[node].name) continue;
    if (!leader || shards[shard].term > nodes[*leader].view.shards[shard].term) leader = node;
  }
  return leader;
}

}  // namespace

std::vector<std::uint16_t> shards_led_by(const std::vector<node_observation>& nodes, std::size_t node) {
  std::vector<std::uint16_t> led;
  for (std::size_t shard = 0; shard < nodes[node].view.shards.size(); ++shard)
    if (observed_leader(nodes, shard) == node) led.push_back(static_cast<std::uint16_t>(shard));
  return led;
}

sim::cluster_state cluster_state_of(const std::vector<node_observation>& nodes, std::uint16_t shards) {
  sim::cluster_state cluster;
  cluster.nodes.reserve(nodes.size());
  // A partition separates one node from all others, which remain a majority.
  for (const auto& node : nodes)
    cluster.nodes.push_back({.up = node.fault != fault_kind::kill,
                             .paused = node.fault == fault_kind::pause,
                             .isolated = node.fault == fault_kind::partition || node.fault == fault_kind::one_way,
                             .ready = node.ready});
  for (std::size_t shard = 0; shard < shards; ++shard) {
    const auto leader = observed_leader(nodes, shard);
    if (!leader) {
      cluster.leaderless = true;
      continue;
    }
    ++cluster.nodes[*leader].shards_led;
    const auto end = nodes[*leader].view.shards[shard].last_offset;
    for (std::size_t node = 0; node < nodes.size(); ++node) {
      if (shard >= nodes[node].view.shards.size()) continue;
      // A follower that was asked after the leader can seem to be ahead of it.
      const auto offset = std::min(end, nodes[node].view.shards[shard].last_offset);
      cluster.nodes[node].entries_behind = std::max(cluster.nodes[node].entries_behind, end - offset);
    }
  }
  return cluster;
}

}  // namespace bv::chaos
