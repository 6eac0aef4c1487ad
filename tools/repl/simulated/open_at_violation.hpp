#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sim/plan/scenario/scenario.hpp"
#include "tools/repl/simulated/simulated_world.hpp"

namespace bv::repl {

struct world_at_violation {
  std::unique_ptr<simulated_world> world;
  std::string report;  ///< the last timeline entries and the violation, for a terminal
};

/// Runs the seed in a child process to find its first violation, preferably of the invariant that the scenario expects.
/// Then runs it here up to that moment. The process must have one thread.
/// Errors: those of simulated_world::begin(); `no_violation` if the run passes; `world_failed` if it crashes or hangs.
result<world_at_violation> open_at_violation(const sim::scenario& scenario, std::uint64_t seed);

}  // namespace bv::repl
