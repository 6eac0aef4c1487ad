#include "runtime/node/node_metrics.hpp"

#include <algorithm>

namespace bv::runtime {

void node_metrics::add(const shard_metrics& one) {
  commands_accepted += one.commands_accepted.value();
  commands_rejected += one.commands_rejected.value();
  commands_repeated += one.commands_repeated.value();
  commands_overloaded += one.commands_overloaded.value();
  commands_timed_out += one.commands_timed_out.value();
  commands_unavailable += one.commands_unavailable.value();
  views += one.views.value();
  events += one.events.value();
  entities_loaded += one.entities_loaded.value();
  entities_passivated += one.entities_passivated.value();
  snapshots_taken += one.snapshots_taken.value();
  wake_ups += one.wake_ups.value();
  entities_live += one.entities_live.value();
  entities_live_bytes += one.entities_live_bytes.value();
  entity_bytes_peak = std::max(entity_bytes_peak, one.entity_bytes_peak.value());
  in_flight += one.in_flight.value();
  records_uncommitted += one.records_uncommitted.value();
  command_us.add(one.command_us.read());
  batch_records.add(one.batch_records.read());
  batch_bytes.add(one.batch_bytes.read());
}

}  // namespace bv::runtime
