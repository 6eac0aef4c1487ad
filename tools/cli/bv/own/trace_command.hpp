#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// `bv trace`.
void add_trace_command(CLI::App& app, invocation& call);

}  // namespace bv::tools
