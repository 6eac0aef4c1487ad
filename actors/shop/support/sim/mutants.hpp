#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

namespace bv::support {

/// Deliberate bugs in the rules of a case.
std::vector<sim::mutant> mutants();

}  // namespace bv::support
