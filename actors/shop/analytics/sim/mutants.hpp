#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::analytics {

std::vector<sim::mutant> mutants();

}  // namespace bv::analytics
