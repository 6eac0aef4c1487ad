#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// `bv sim` and what is below it.
void add_sim_commands(CLI::App& app, invocation& call);

}  // namespace bv::tools
