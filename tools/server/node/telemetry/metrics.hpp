#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/edge/environment.hpp"
#include "protocols/edge/metrics.hpp"
#include "runtime/node/node.hpp"
#include "sagas/engine/engine.hpp"
#include "sagas/engine/schedules/schedules.hpp"
#include "tools/server/node/telemetry/background_meter.hpp"
#include "tools/server/node/telemetry/commit_meter.hpp"
#include "tools/server/node/telemetry/process_meter.hpp"

namespace bv::tools {

/// What a node measures, as /metrics shows it. docs/operating/monitoring.md lists every name.
struct measured_parts {
  const runtime::node_metrics& runtime;
  const runtime::cluster_status& cluster;
  const runtime::event_log& events;
  const commit_meter& commits;
  const sagas::engine_parts& sagas;
  std::function<void(edge::metrics&)> protocols;  ///< adds theirs
  std::string not_ready_because;                  ///< the code of the reason; empty: the node serves
  std::vector<std::string> warnings = {};         ///< their codes
  std::uint64_t dropped_log_lines = 0;
  process_readings process;
  std::optional<background_readings> background;  ///< none: not yet
  const bv::sagas::schedule::environment* schedules = nullptr;
  std::vector<std::pair<std::string, std::uint64_t>> event_counts = {};
  std::uint64_t read_model_writes = 0;
  edge::metrics_format format = edge::metrics_format::prometheus;
  bool is_passive = false;  ///< its region is not the primary, so it is expected to lead no shard
  std::vector<std::string> outbound_warning_codes = {};  ///< those that the outbound services can report
};

std::string render_metrics(const measured_parts& parts);

}  // namespace bv::tools
