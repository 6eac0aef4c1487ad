#pragma once

#include <span>

#include "sim/plan/playbook.hpp"

namespace bv::connector_sim {

/// The domains, with the simulated brokers, invariants, scenarios and mutants added to the domain of connectors. They
/// must include the shop.
domain_list with_simulated_connectors(const domain_list& domains);

/// Generated from the scenarios that meson.build lists.
std::span<const sim::shipped_scenario> scenarios();

}  // namespace bv::connector_sim
