#pragma once

#include <utility>

#include "protocols/edge/door/guard.hpp"
#include "protocols/http/reply.hpp"

namespace bv::rest {

/// In a cluster, names the node that leads the entity's shard. A request that is sent there needs no forwarding.
/// An anonymous caller gets no hint, because another node's host name could select another tenant.
inline void add_leader_hint(http::response& to, const edge::caller& who, const edge::guard& entities,
                            const entity_key& entity) {
  if (who.is().shown == edge::proof::nothing) return;
  if (const auto leader = entities.leader_of(entity); !leader.empty()) to.add("Bv-Leader", leader);
}

}  // namespace bv::rest
