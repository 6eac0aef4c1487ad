#pragma once

#include "sim/plan/table_reader.hpp"

namespace bv::sim {

/// What `do = "any"` stands for: one of all kinds of fault but rot, which a node alone can't bear, and
/// commands, backups, restores and outages,
/// with what belongs to it drawn too. `when` and `node` of what is returned are as they were given.
fault any_fault(trigger when, std::uint16_t node, const reading& of, runtime::random_source& chance);

/// The node that such a fault strikes if none is named: any, and of a cluster its leader more often.
std::uint16_t any_node(const reading& of, runtime::random_source& chance);

}  // namespace bv::sim
