#pragma once

#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/program.hpp"
#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {

// A node believes its callers, so whoever reaches it can do anything. On an address other than loopback it starts only
// if the config says that this is meant. Earlier releases did not ask, and an upgrade must not keep a node from starting:
// a data folder of theirs is let through with a warning, until it has once been started with a config that needs none.

/// `open_to_network` for each protocol that keeps the node from starting, and the error of an outbound service.
config_problems check_exposure(const node_config& config, const program& of);

/// At the start, once the data folder is the node's own: warns, or leaves the file `guarded` there.
void note_exposure(const node_config& config, const program& of, logger& log);

}  // namespace bv::tools
