#pragma once

#include "tools/server/node/config/program.hpp"

namespace bv::repl {

/// The table `[lua]` of a node's config, and the domains of the files that it names (docs/develop/lua.md).
tools::domain_source lua_source();

/// `[lua] files` of a config.
const std::vector<std::string>& lua_files_of(const tools::node_config& config);

}  // namespace bv::repl
