#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::recommendations {

std::vector<sim::mutant> mutants();

}  // namespace bv::recommendations
