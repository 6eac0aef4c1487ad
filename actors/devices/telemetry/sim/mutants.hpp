#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::telemetry {

/// What the rules of grants can do wrong.
std::vector<sim::mutant> mutants();

}  // namespace bv::telemetry
