#pragma once

#include "tools/server/node/config/program.hpp"

namespace bv::repl {

/// The table `[lua]` of a node's config, and the domains of the files that it names (docs/develop/lua.md).
tools::domain_source lua_source();

}  // namespace bv::repl
