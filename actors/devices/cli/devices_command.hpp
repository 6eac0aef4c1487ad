#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// `bv devices simulate`.
void add_devices_commands(CLI::App& app, invocation& call);

}  // namespace bv::tools
