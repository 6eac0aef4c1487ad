#pragma once

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// `bv ledger verify` and `bv ledger sample`.
void add_ledger(CLI::App& app, invocation& call);

}  // namespace bv::tools
