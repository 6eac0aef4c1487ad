#pragma once

#include "tools/server/node/config/program.hpp"

namespace bv::repl {

/// The table `[lua]` of a node's config, and the domains of the files that it names (docs/develop/lua.md).
tools::domain_source lua_source();

/// `[lua] files` of a config.
const std::vector<std::string>& lua_files_of(const tools::node_config& config);

/// Relative paths start at the working directory. Error `config_value` if another file of the same name lies beside the
/// config file, because a check would then pass code that it has not read.
result<void> check_lua_files_unambiguous(const tools::node_config& config, const std::string& config_file);

}  // namespace bv::repl
