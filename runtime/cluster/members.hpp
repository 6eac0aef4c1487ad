#pragma once

#include <memory>

#include "base/entity_key.hpp"
#include "base/schema/cluster/members.hpp"
#include "runtime/entities/aggregate.hpp"

namespace bv::runtime::members {

/// How many shards' groups are changed at a time, of those that nothing forces to.
inline constexpr std::size_t moves_at_once = 4;
/// Ids of removed nodes that are remembered; the oldest are forgotten.
inline constexpr std::size_t removed_max = 10'000;

/// The one entity of its type in a cluster.
entity_key key();

std::unique_ptr<aggregate_type> make_type();

// Found by typed_aggregate, through the types' namespace.
result<std::vector<event>> decide(const state& now, const command& asked, const context& about);
void evolve(state& now, const event& happened);

/// Null if there is none.
const node* find(const state& now, std::uint64_t id);
const node* find(const state& now, std::string_view name);

/// What all members understand; 0 if there are none.
std::uint32_t feature_level(const state& now);

/// Error `cluster_upgrading` (unavailable): a member could not read a change of the replicas.
result<void> check_supports_replica_changes(const state& now);

/// Error `cluster_upgrading` (unavailable): a member could not work without a copy of every shard.
result<void> check_supports_partial_copies(const state& now);

/// Whether zones are recorded. An earlier version would drop them from the states that it stores.
bool knows_zones(const state& now);

/// Whether `lose` has an effect on an active node.
bool can_lose_node(const state& now);

/// The state once the command and all moves that follow from it are done. Errors: the command's.
result<state> forecast(state now, const command& cmd, const context& ctx);

/// Shards whose groups are not yet as wished.
std::size_t unsettled(const state& now);

}  // namespace bv::runtime::members
