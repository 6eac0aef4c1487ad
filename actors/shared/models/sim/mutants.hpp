#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::models {

std::vector<sim::mutant> mutants();

}  // namespace bv::models
