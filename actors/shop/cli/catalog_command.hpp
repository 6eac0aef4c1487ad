#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// `bv catalog import`, `export` and `picture`.
void add_catalog_commands(CLI::App& app, invocation& call);

}  // namespace bv::tools
