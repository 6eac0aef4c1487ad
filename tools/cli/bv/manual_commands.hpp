#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// Adds `bv completion` and `bv man`, which are made of all that `app` has when they run.
void add_manual_commands(CLI::App& app, invocation& call);

}  // namespace bv::tools
