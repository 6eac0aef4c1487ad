#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

namespace bv::models {

std::vector<sim::mutant> mutants();

}  // namespace bv::models
