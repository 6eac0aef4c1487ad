#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

/// The part of an abstract state that real nodes can show as well as simulated ones: every field follows from
/// GET /api/cluster and from the faults that are in effect.
namespace bv::sim {

struct node_state {
  bool up = true;                    ///< its process exists
  bool paused = false;               ///< but gets no CPU
  bool isolated = false;             ///< cut links, in either direction, leave it without a majority of its cluster
  bool ready = true;                 ///< it accepts requests
  std::uint16_t shards_led = 0;      ///< 1 for a running node without a cluster
  std::uint64_t entries_behind = 0;  ///< the most in any shard, as the leaders see it
};

struct cluster_state {
  std::vector<node_state> nodes;  ///< by number
  bool leaderless = false;        ///< some shard has no leader
  bool changing = false;          ///< the voters of some shard are not yet the planned ones
};

/// A smaller lag is normal under load.
inline constexpr std::uint64_t lagging_entries_min = 8;

/// Only the most severe condition counts, because little else is known of a real node that does not respond.
inline std::string abstract_state(const node_state& node) {
  if (!node.up) return "down";
  if (node.paused) return "paused";
  if (node.isolated) return node.shards_led > 0 ? "isolated_leader" : "isolated";
  if (!node.ready) return "unready";
  if (node.shards_led > 0) return "leader";
  return node.entries_behind >= lagging_entries_min ? "lagging" : "follower";
}

/// Such as "down follower follower, leaderless". It has no IDs or times, and the order of the nodes does not matter.
inline std::string abstract_state(const cluster_state& cluster) {
  std::vector<std::string> words;
  words.reserve(cluster.nodes.size());
  for (const auto& node : cluster.nodes) words.push_back(abstract_state(node));
  std::sort(words.begin(), words.end());
  std::string text;
  for (const auto& word : words) text.append(text.empty() ? "" : " ").append(word);
  return text.append(cluster.leaderless ? ", leaderless" : "").append(cluster.changing ? ", changing" : "");
}

}  // namespace bv::sim
