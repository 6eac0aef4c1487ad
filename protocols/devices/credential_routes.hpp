#pragma once

#include "protocols/edge/door/guard.hpp"
#include "protocols/http/route_table.hpp"

namespace bv::devices {

/// Adds the routes that respond with a new token or provisioning key. They are no commands of a contract, because the
/// secret is stored nowhere. `entities` serves devices that have no credential yet. Both must outlive the routes.
result<void> add_credential_routes(http::route_table& routes, const edge::guard& door, runtime::gateway& entities);

}  // namespace bv::devices
