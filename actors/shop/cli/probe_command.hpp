#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// `bv probe`.
void add_probe(CLI::App& app, invocation& call);

}  // namespace bv::tools
