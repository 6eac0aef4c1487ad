#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/observe/cluster_state.hpp"
#include "tools/chaos/fault.hpp"
#include "tools/server/processes/process_cluster.hpp"

namespace bv::chaos {

/// What is known of a real node at one moment.
struct node_observation {
  std::string name;
  std::optional<fault_kind> fault = {};  ///< the one that is in effect on it
  bool ready = false;                    ///< /readyz returned 200
  /// From /api/cluster; without shards if the node did not respond. A paused node keeps its last view: as in the
  /// simulator, it is a leader until another node is elected.
  processes::cluster_view view = {};
};

/// The shards that `nodes[node]` claims to lead, except those that another node leads in a later term.
std::vector<std::uint16_t> shards_led_by(const std::vector<node_observation>& nodes, std::size_t node);

/// Describes real nodes as the simulator describes its own, so that a policy that was learned there applies to them.
/// `changing` is always false, because a chaos run never changes the members.
sim::cluster_state cluster_state_of(const std::vector<node_observation>& nodes, std::uint16_t shards);

}  // namespace bv::chaos
