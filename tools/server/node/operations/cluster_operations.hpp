#pragma once

#include <memory>
#include <vector>

#include "protocols/admin/operation.hpp"
#include "runtime/node/node.hpp"
#include "tools/server/node/apps/app_agreement.hpp"
#include "tools/server/node/config/config.hpp"

namespace bv::tools {

/// What operators ask of a cluster, through any of its nodes. `of` and `apps` must outlive them.
///
///   cluster                                    → cluster_report() of all nodes that answer within 2 s
///   join, drain, resume {"name"}
///   replace {"name", "with", "alive"}          `with`: the node that waits; left out, the one of the same name. `alive`: also if the
///                                              one that goes is well
///   remove {"name", "fewer_replicas"}
///   rebalance {"by_size"}
///   replicas {"count", "fewer_replicas"}
///   transfer {"shard", "name"}
///
/// All but the first take "wait" too (true unless said otherwise): they end when the cluster is as it was asked for,
/// and tell {"settled", "shards"} meanwhile. The result is that of `cluster`. Errors: `bad_arguments` (invalid),
/// `not_waiting` (not_found), `node_alive`, `node_unhealthy`, `feature_level_too_low`, those of the commands in
/// members.capnp; and `cancelled` and `no_progress` (nothing has moved for a minute), which undo nothing.
std::vector<std::unique_ptr<admin::operation>> make_cluster_operations(runtime::node& of, const app_agreement& apps,
                                                                       const cluster_settings& settings,
                                                                       bool is_follower = false);

}  // namespace bv::tools
