#pragma once

#include <bitvelocity/simulation/playbook.hpp>

namespace bv::catalogue {

/// Each valid line of an import is entered exactly once.
sim::invariant import_whole();

}  // namespace bv::catalogue
