#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

namespace bv::experiments {

std::vector<sim::mutant> mutants();

}  // namespace bv::experiments
