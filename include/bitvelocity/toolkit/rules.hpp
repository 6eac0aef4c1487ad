// For handlers that need more than their state and command.
//
// - `rejected`, `unknown`, `malformed`: errors with a stable code
// - `with_lookup`: a decision that reads a row of a read model
// - `facts`: the read models that a decision can see
// - `random_source`, `derive_seed`: reproducible random numbers
// - `cluster_is_below`: whether older nodes are still in the cluster
// - `require_feature_level`, `require_no_nodes_of_0_2`
// - `find_forced_promotion`: whether a change of region may have lost events
// - `command_request`: a command to an entity
// - `with_placement_key`, `placement_key_of`: IDs that share a shard
#pragma once

#include "base/entity_key.hpp"
#include "runtime/common/rejection.hpp"
#include "runtime/common/rolling_upgrade.hpp"
#include "runtime/common/with_lookup.hpp"
#include "runtime/facts.hpp"
#include "runtime/gateway.hpp"
#include "runtime/mirror/forced_promotion.hpp"
#include "runtime/random.hpp"
#include "runtime/upgrading.hpp"
