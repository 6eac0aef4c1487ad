// The read model keeps copies of these states, and updates them as the entities do.
#pragma once

#include "actors/shop/support/contracts/support_case.hpp"
#include "actors/shop/support/contracts/support_team.hpp"

namespace bv::support::support_case {
void evolve(state& current, const event& evt);
}
namespace bv::support::team {
void evolve(state& current, const event& evt);
}
