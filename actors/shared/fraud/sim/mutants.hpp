#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::fraud {

std::vector<sim::mutant> mutants();

}  // namespace bv::fraud
