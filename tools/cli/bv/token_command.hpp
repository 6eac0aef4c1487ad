#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// Adds `bv token`: a token of auth mode `dev`, with which a program has only some scopes.
void add_token_command(CLI::App& app, invocation& call);

}  // namespace bv::tools
