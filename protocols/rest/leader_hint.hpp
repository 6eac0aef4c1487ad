#pragma once

#include <utility>

#include "protocols/edge/door/guard.hpp"
#include "protocols/http/reply.hpp"

namespace bv::rest {

/// In a cluster, names the node that leads the entity's shard. A request that is sent there needs no forwarding.
inline void add_leader_hint(http::response& to, const edge::guard& entities, const entity_key& entity) {
  if (const auto leader = entities.leader_of(entity); !leader.empty()) to.add("Bv-Leader", leader);
}

}  // namespace bv::rest
