#pragma once

#include <memory>

#include "sim/run/workload.hpp"

namespace bv::connector_sim {

/// Null if the plan has no connector.
std::unique_ptr<sim::workload> make_connector_workload(const sim::workload_environment& env);

}  // namespace bv::connector_sim
