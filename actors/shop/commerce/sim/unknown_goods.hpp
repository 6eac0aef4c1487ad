#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <vector>

namespace bv::sim {

/// Steps and faults that name a SKU or a product which neither a shelf nor a step of the plan makes: typing errors,
/// most of them, and a run in which nobody gets anything ends well. An asking step that is optional may be refused, and
/// so may name anything. Code `plan_goods`, the context as check_scenario() has it, the message with the nearest name.
std::vector<error> unknown_goods(const plan& what);

}  // namespace bv::sim
