#pragma once

#include "runtime/gateway.hpp"
#include "runtime/partial/shard_calls.hpp"

namespace bv::runtime {

/// Registers the service that view_at_replica() calls. `entities` must outlive it.
void serve_stale_views(shard_calls& calls, gateway& entities);

/// A stale view of an entity whose shard is not held here. It is not older than an earlier one.
void view_at_replica(shard_calls& calls, storage::shard_id shard, const entity_key& entity, view_handler done);

}  // namespace bv::runtime
