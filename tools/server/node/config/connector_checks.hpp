#pragma once

#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// Checks the connectors against the contracts, as a node does when it starts. `loaded` has all its domains. `warn` is
/// told of scopes that no command requires.
config_problems check_connectors(const node_config& config, const program& loaded, const runtime::note_handler& warn);

}  // namespace bv::tools
