#pragma once

#include <vector>

#include "sim/explore/space/chooser.hpp"
#include "sim/explore/space/inventory.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim::space {

/// A plan with the services and a declared workload, if there is one. It has no faults, and expects no states.
plan draw_scripted_workload(const inventory& domains, bool small, chooser& random);
/// The same with generated clients. If `borrowed` is not null, they are usually those of that plan.
plan draw_workload(const inventory& domains, const plan* borrowed, chooser& random);

/// The roles of a user of an aggregate that is defined in Lua: those of every user, and one that the domain knows.
std::string roles_for(const schema::aggregate_contract& type, const source_hints& hints, chooser& random);

bool calls_primary_service(const plan& source, const inventory& domains);

/// Adds short-lived clients on all nodes, which start together at `start`. They repeat commands of the plan's clients
/// under new command IDs, and read the same entities. False if the plan has no commands, or too many clients.
bool add_client_group(plan& target, const inventory& domains, duration start, chooser& random);

/// Adds clients that use one entity for the time `length`: a reader on each node, and one writer. False as above.
bool add_polling_clients(plan& target, const inventory& domains, duration start, duration length, chooser& random);

/// Adds clients that each repeat one command, spread over the time `length`. False as above.
bool add_writing_clients(plan& target, const inventory& domains, duration start, duration length, chooser& random);

/// When the clients would send their commands if every response were immediate. Ascending.
std::vector<duration> request_times(const plan& source);

/// Whether the plan has clients that are code (playbook::make_workload). Their invariants allow only for short faults.
bool has_coded_clients(const plan& source);

}  // namespace bv::sim::space
