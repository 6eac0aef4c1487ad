#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

namespace bv::recommendations {

std::vector<sim::mutant> mutants();

}  // namespace bv::recommendations
