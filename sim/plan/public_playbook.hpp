#pragma once

#include <bitvelocity/invariant.hpp>
#include <memory>
#include <vector>

#include "sim/plan/playbook.hpp"

namespace bv::sim {

/// A playbook that checks invariants of the public API. A built-in domain adds its scenarios, mutants and workload to
/// it. The object owns the invariants, so it must not be copied.
std::shared_ptr<playbook> playbook_with(std::vector<bv::invariant> invariants);

}  // namespace bv::sim
