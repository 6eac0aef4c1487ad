#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

namespace bv::closing {

/// Deliberate bugs in the end-of-day job.
std::vector<sim::mutant> mutants();

}  // namespace bv::closing
