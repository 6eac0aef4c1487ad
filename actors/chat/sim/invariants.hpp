#pragma once

#include <bitvelocity/invariant.hpp>
#include <bitvelocity/simulation/playbook.hpp>
#include <vector>

namespace bv::chat {

std::vector<invariant> make_invariants();
/// A follower region accepts a former member's posts until it learns that the membership has ended.
invariant make_members_invariant(bool with_regions);
/// Deliberate bugs that the invariants must detect.
std::vector<sim::mutant> mutants();

}  // namespace bv::chat
