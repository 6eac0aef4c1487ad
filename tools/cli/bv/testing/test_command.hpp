#pragma once

#include <functional>

#include "tools/server/node/config/program.hpp"

namespace CLI {
class App;
}

namespace bv::tools {

/// Adds `bv test`, unless the program has its own subcommand of that name. If it is chosen, it sets `run`.
void add_test_command(CLI::App& app, const program& hosted, std::function<int()>& run);

}  // namespace bv::tools
