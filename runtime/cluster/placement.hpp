#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/schema/cluster/members.hpp"
#include "runtime/cluster/bootstrap.hpp"
#include "runtime/replication/types.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// Who belongs to a shard's group when a cluster is founded: `replicas` of the nodes have a vote,
/// in a circle that begins with another node for each shard; the others follow the log until
/// a partial cluster removes them. A founder with an existing log of the shard replaces the last voter,
/// because no other node could lead.
replication::configuration bootstrap_members(storage::shard_id shard, const charter& cluster);

/// The ids of those with a vote; the first of the circle comes first, and leads if all is well.
std::vector<std::uint64_t> bootstrap_voters(std::uint16_t shard, std::size_t replicas,
                                            const std::vector<std::uint64_t>& nodes);

/// A shard's voters as they are to be; the first is to lead.
struct placement {
  std::uint16_t shard = 0;
  std::vector<std::uint64_t> voters;
  friend bool operator==(const placement&, const placement&) = default;
};

/// The next change that takes votes and leaderships from nodes that should not have
/// them, gives a shard a vote that it lacks, or spreads its voters over more zones. Only of shards that are settled, or
/// whose wish can't come true; of the former only if `more`. Nothing if all is well.
std::optional<placement> next_repair(const members::state& now, bool more);

/// The next change that makes the active nodes' shares of votes,
/// then of leaderships, more even. Nothing if no single one does.
std::optional<placement> next_balance(const members::state& now);

/// Exchanges of votes that make the fullest nodes store less, and keep the numbers of votes and the zones as even as
/// they are. Each shard appears at most once. Nothing unless the cluster is partial and settled, and all sizes are given.
std::vector<placement> balance_sizes(members::state now, const std::vector<std::uint64_t>& shard_bytes);

/// The places after all repairs, and after all balancing steps if the cluster is balancing. All are settled.
std::vector<members::place> final_places(members::state now);

/// Balanced places for a cluster that has no data yet.
std::vector<members::place> zoned_places(members::state founded);

struct zone_loss {
  std::size_t without_quorum = 0;  ///< shards
  std::size_t without_voter = 0;
};
/// What the loss of each named zone would do to the planned voters.
std::map<std::string, zone_loss> zone_losses(const members::state& now);

/// How many voters each shard is to have: as many as replicas, or fewer if there are fewer nodes.
std::size_t voters_wanted(const members::state& now);

}  // namespace bv::runtime
