#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// Adds `bv access`, `audit`, `privacy`, `login` and `logout`. What was asked for is put into `call`, which returns the exit code.
void add_access_commands(CLI::App& app, invocation& call);

}  // namespace bv::tools
