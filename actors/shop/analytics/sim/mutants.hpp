#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

namespace bv::analytics {

std::vector<sim::mutant> mutants();

}  // namespace bv::analytics
