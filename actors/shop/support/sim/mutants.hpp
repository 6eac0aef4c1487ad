#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::support {

/// Deliberate bugs in the rules of a case.
std::vector<sim::mutant> mutants();

}  // namespace bv::support
