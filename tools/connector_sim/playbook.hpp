#pragma once

#include <span>

#include "sim/plan/playbook.hpp"

namespace bv::connector_sim {

#ifdef BV_WITH_SHOP
/// The domains, with the simulated brokers, invariants, scenarios and mutants added to the domain of connectors. They
/// must include the shop.
domain_list with_simulated_connectors(const domain_list& domains);
#else
/// The simulated brokers exchange cart commands and events, so a build without the shop omits them.
inline domain_list with_simulated_connectors(const domain_list& domains) { return domains; }
#endif

/// Generated from the scenarios that meson.build lists.
std::span<const sim::shipped_scenario> scenarios();

}  // namespace bv::connector_sim
