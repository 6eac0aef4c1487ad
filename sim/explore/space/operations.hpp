#pragma once

#include "sim/explore/space/chooser.hpp"
#include "sim/explore/space/inventory.hpp"
#include "sim/plan/plan.hpp"

/// Operations are the faults whose effects outlast the chaos phase: outages, restores, corruption, and changes of the
/// members or of the primary region. They are survivable only in certain orders, so a plan has operations of one of
/// these kinds, and no change removes or moves them.
namespace bv::sim::space {

bool is_operation(const fault& candidate);

/// Whether the plan has nodes that wait to join, or regions. Only operations make use of them.
bool needs_operations(const topology& where);

/// Whether the plan's checks allow for an outage or a restore.
bool allows_outages(const plan& source);

/// Adds an operation that begins at `time` or later, or on an event. False if none fits the plan.
bool add_operation(plan& target, const inventory& domains, duration time, chooser& random);

}  // namespace bv::sim::space
