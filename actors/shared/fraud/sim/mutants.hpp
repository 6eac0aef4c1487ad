#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

namespace bv::fraud {

std::vector<sim::mutant> mutants();

}  // namespace bv::fraud
