#pragma once

#include "tools/server/node/config/program.hpp"

namespace bv::repl {

/// The table `[lua]` of a node's config, and the domains of the files that it names (docs/develop/lua.md).
/// `compiled`: the program's own, against which `bv node --check` holds the files.
tools::domain_source lua_source(domain_list compiled);

}  // namespace bv::repl
