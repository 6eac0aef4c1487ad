#pragma once

#include <span>

#include "sim/plan/playbook.hpp"

namespace bv::connector_sim {

/// Adds the simulated brokers, invariants, scenarios and mutants if `hosted` is the domain of connectors. The brokers
/// exchange cart commands and events, so they need the shop.
void add_simulated_brokers(domain& hosted);

/// Generated from the scenarios that meson.build lists.
std::span<const sim::shipped_scenario> scenarios();

}  // namespace bv::connector_sim
