#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// Adds `bv contracts`: what stored events mean to this program, and whether it would read those of a folder
/// for what they are.
void add_contracts_commands(CLI::App& app, invocation& call);

}  // namespace bv::tools
