// Every hosted application makes each simulated run slower, so the explorer hosts only those that it needs.
#pragma once

#include <vector>

#include "tools/cli/sim/explore_command.hpp"
#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// `whole` without any application, and with each one alone; the smallest first. Empty if the user has chosen the
/// applications, or if the program has domains of its own, which may call any of them.
std::vector<program> single_app_programs(const program& whole);

/// The first of `candidates` that has all that the search's Lua files, domains and workload mention. Null if there is
/// none, or if the search is about the built-in domains as a whole.
const program* smallest_sufficient(const std::vector<program>& candidates, const sim_explore_options& search);

}  // namespace bv::tools
