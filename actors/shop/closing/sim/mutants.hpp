#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::closing {

/// Deliberate bugs in the end-of-day job.
std::vector<sim::mutant> mutants();

}  // namespace bv::closing
