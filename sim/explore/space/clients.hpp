#pragma once

#include <vector>

#include "sim/explore/space/chooser.hpp"
#include "sim/explore/space/inventory.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim::space {

/// A plan with props, clients and services, but without faults and expectations.
plan draw_workload(const inventory& domains, chooser& random);

/// Adds short-lived clients on all nodes, which start together at `start`. They repeat commands of the plan's clients
/// under new command IDs, and read the same entities. False if the plan has no commands, or too many clients.
bool add_client_group(plan& target, const inventory& domains, duration start, chooser& random);

/// Adds clients that use one entity for the time `length`: a reader on each node, and one writer. False as above.
bool add_polling_clients(plan& target, const inventory& domains, duration start, duration length, chooser& random);

/// When the clients would send their commands if every response were immediate. Ascending.
std::vector<duration> request_times(const plan& source);

/// Whether the plan has clients that are code (playbook::make_workload). Their invariants allow only for short faults.
bool has_coded_clients(const plan& source);

}  // namespace bv::sim::space
