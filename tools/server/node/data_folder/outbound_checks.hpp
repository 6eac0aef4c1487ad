// The startup checks of the services in protocols/edge/sagas/outbound.hpp.
#pragma once

#include "protocols/edge/sagas/outbound.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// No node has stored anything in it yet.
bool is_new_data_dir(const node_config& config);

/// The result refers to `config`.
edge::outbound_host outbound_host_of(const node_config& config, const program& hosted);

/// The error of the first service that keeps the node from starting.
result<void> check_outbound_services(const node_config& config, const program& hosted);

/// Creates the marker files in a new data directory, also those of services that `[node] apps` can switch on later.
void write_outbound_markers(const node_config& config, const program& hosted);

}  // namespace bv::tools
