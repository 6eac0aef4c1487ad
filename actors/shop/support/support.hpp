// The parts of the support domain.
#pragma once

#include <bitvelocity/parts.hpp>
#include <vector>

namespace bv::support {

domain_view support_view();
saga_definition support_round();
/// These create cases, and start and end their rounds.
std::vector<reaction> case_reactions();
std::vector<reaction> agent_reactions();
std::vector<reaction> letter_reactions();

}  // namespace bv::support
