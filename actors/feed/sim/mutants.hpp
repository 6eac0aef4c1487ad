#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::feed {

std::vector<sim::mutant> mutants();

}  // namespace bv::feed
