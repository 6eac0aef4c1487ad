#pragma once

#include <cstdint>
#include <vector>

#include "runtime/log/projection.hpp"
#include "runtime/log/subscription.hpp"
#include "runtime/metrics.hpp"

namespace bv::runtime {

/// Numbers for an exporter: all shards together.
struct node_metrics {
  std::uint64_t commands_accepted = 0, commands_rejected = 0, commands_repeated = 0, commands_overloaded = 0,
                commands_timed_out = 0, commands_unavailable = 0, views = 0, events = 0, entities_loaded = 0,
                entities_passivated = 0, snapshots_taken = 0, wake_ups = 0;
  std::int64_t entities_live = 0, in_flight = 0, records_uncommitted = 0;
  std::int64_t entities_live_bytes = 0, entities_live_bytes_max = 0;  ///< the estimate, and the budget
  std::int64_t entity_bytes_peak = 0;
  std::int64_t shards_mending = 0;
  histogram::view command_us, batch_records, batch_bytes;
  ephemeral_counts ephemeral;
  std::vector<projection_status> projections;
  std::vector<subscription_status> subscriptions;

  void add(const shard_metrics& one);
};

}  // namespace bv::runtime
