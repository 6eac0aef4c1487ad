#pragma once

#include "sim/plan/scenario/scenario.hpp"

namespace bv::sim {

/// What only the contracts and the domains can tell of a file: check_scenario()
/// and the playbooks' checks of what its first seeds make of it. Error `scenario_invalid`,
/// with a line for each problem and the place in it, as from read_scenario(). Also `service_without_double`.
result<void> check_file(const scenario& from);

}  // namespace bv::sim
