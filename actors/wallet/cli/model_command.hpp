#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// `bv model train`, `import`, `evaluate`, `promote` and the others.
void add_model_commands(CLI::App& app, invocation& call);

}  // namespace bv::tools
