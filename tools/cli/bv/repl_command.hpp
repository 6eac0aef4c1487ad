#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// Adds `bv repl` and `bv export`. What was asked for is put into `call`, which returns the exit code.
void add_repl_command(CLI::App& app, invocation& call);

}  // namespace bv::tools
