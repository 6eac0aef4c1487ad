#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

namespace bv::telemetry {

/// What the rules of grants can do wrong.
std::vector<sim::mutant> mutants();

}  // namespace bv::telemetry
