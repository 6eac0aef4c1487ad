// Saga runs expire without a trace in the log (docs/adr/0063-expire-saga-runs-behind-a-horizon.md).
//
// Each shard's log has a horizon: a batch index, stored as the version of the records of horizon_key(). A run whose
// newest record lies at or before the horizon does not exist, whichever of its records a copy of the log still has.
// Before the leader moves the horizon, it writes a record for each run that must stay.
#pragma once

#include <string_view>

#include "storage/derived_store.hpp"

namespace bv::storage {

/// The only type that the horizon applies to.
inline constexpr std::string_view expiring_type = "saga";

/// The same in every shard. It is no aggregate, and its records have no events.
inline entity_key horizon_key() { return entity_key::trusted("~node", "~rules", "horizon"); }

/// 0 if no run of the shard has expired.
inline result<log_index> read_horizon(derived_store& derived, shard_id shard) {
  BV_ASSIGN(const auto row, derived.find(shard, horizon_key()));
  return log_index{row ? row->version : 0};
}

/// As derived_store::find(), but nothing for an expired run whose records have not been dropped yet.
inline result<std::optional<entity_row>> find_unexpired(derived_store& derived, shard_id shard,
                                                        const entity_key& entity) {
  BV_ASSIGN(auto row, derived.find(shard, entity));
  if (!row || entity.type() != expiring_type) return row;
  BV_ASSIGN(const auto horizon, read_horizon(derived, shard));
  if (row->last <= horizon) row.reset();
  return row;
}

/// Whether the stored timer may be another than `wake_before`: the leader moves timers without a record, and a node can
/// miss records that retention has dropped.
inline bool may_leave_timer(const entity_update& update) {
  return !update.same_timer && (update.wake_before.ns != 0 || update.wake_after.ns != 0 || update.state_at.value > 0);
}

}  // namespace bv::storage
