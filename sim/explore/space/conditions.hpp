#pragma once

#include "sim/explore/space/chooser.hpp"
#include "sim/explore/space/inventory.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim::space {

/// Sets the nodes, shards and regions of a plan that has its workload, and assigns its clients to nodes. If `simple`,
/// the plan gets neither regions nor nodes that join later.
void draw_topology(plan& target, bool simple, chooser& random);

/// The same for a small world: one node, three, or two regions.
void draw_small_topology(plan& target, const inventory& domains, chooser& random);

/// Replaces the limits, latencies, clocks and client timeouts of a plan that has its topology.
void draw_conditions(plan& target, chooser& random);

/// Makes the primary service and the other services slow or unreliable.
void draw_service_behaviour(plan& target, chooser& random);

/// Whether a shard can have fewer voters than `replicas`.
inline bool has_partial_groups(const topology& where) { return where.founders > 0 && where.founders < where.replicas; }

}  // namespace bv::sim::space
