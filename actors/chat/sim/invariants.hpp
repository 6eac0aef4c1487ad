#pragma once

#include <bitvelocity/invariant.hpp>
#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::chat {

std::vector<invariant> make_invariants();
/// Deliberate bugs that the invariants must detect.
std::vector<sim::mutant> mutants();

}  // namespace bv::chat
