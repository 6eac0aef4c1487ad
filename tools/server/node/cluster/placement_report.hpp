// What a placement means for an operator: the copies in progress, the risks, and whether a change has room.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/server/node/cluster/placement_facts.hpp"

namespace bv::tools {

/// A shard that is being copied to a node, or waits for its turn.
struct shard_move {
  std::size_t shard = 0;
  std::uint64_t node = 0;
  std::uint64_t batches_copied = 0, batches = 0;
};

/// Only of shards whose leader's view is in `cluster`.
std::vector<shard_move> moves_of(const runtime::cluster_status& cluster);

/// A sentence for each zone whose loss would stop a shard, and for zones that look forgotten or misspelled.
std::vector<std::string> zone_warnings(const runtime::members::state& state);

/// Those of zone_warnings(), and of nodes that cannot receive or drop a copy.
std::vector<std::string> placement_warnings(const placement_survey& seen);

/// Which losses a cluster in this state survives, one sentence each.
std::vector<std::string> describe_redundancy(const runtime::members::state& state);

/// Whether each node that has reported holds exactly the shards that are placed on it.
bool are_copies_in_place(const placement_survey& seen);

/// Error `no_room` if a node cannot store the shards that it would get. `planned` is a members::forecast().
result<void> check_room(const placement_survey& seen, const runtime::members::state& planned);

/// Error `last_copy` if a shard of a partial cluster cannot be copied without the node `name`, which is down.
result<void> check_not_last_copy(const runtime::cluster_status& cluster, const std::string& name);

}  // namespace bv::tools
