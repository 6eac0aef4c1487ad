#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

namespace bv::identity {

/// What the rules of grants can do wrong.
std::vector<sim::mutant> mutants();

}  // namespace bv::identity
