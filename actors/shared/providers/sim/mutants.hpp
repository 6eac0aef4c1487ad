#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::providers {

std::vector<sim::mutant> mutants();

}  // namespace bv::providers
