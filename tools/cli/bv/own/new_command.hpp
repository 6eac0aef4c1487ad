#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// `bv new`.
void add_new_command(CLI::App& app, invocation& call);

}  // namespace bv::tools
