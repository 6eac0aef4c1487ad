#pragma once

#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// With authentication, a connector's tenant must be in `[access] tenants`: nobody could reach another tenant's entities.
config_problems check_connector_tenants(const node_config& config, const program& hosted);

/// Checks the connectors against the contracts, as a node does when it starts. `loaded` has all its domains. `warn` is
/// told of scopes that no command requires. `stored`: further types whose events can be sent.
config_problems check_connectors(const node_config& config, const program& loaded,
                                 std::vector<const schema::aggregate_contract*> stored,
                                 const runtime::note_handler& warn);

}  // namespace bv::tools
