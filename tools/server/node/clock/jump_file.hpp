#pragma once

#include <string>

#include "runtime/time/clock_supervisor.hpp"
#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {

/// Keeps a jump that the node ignores in the file `clock-jump`, so that a restart does not take it for downtime. The
/// file is written only while the node runs. `log` must outlive `supervisor`.
void keep_jumps_in(const std::string& data_dir, runtime::clock_supervisor& supervisor, logger& log);

}  // namespace bv::tools
