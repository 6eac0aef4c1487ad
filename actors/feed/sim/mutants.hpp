#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

namespace bv::feed {

std::vector<sim::mutant> mutants();

}  // namespace bv::feed
