#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::experiments {

std::vector<sim::mutant> mutants();

}  // namespace bv::experiments
