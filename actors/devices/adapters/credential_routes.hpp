#pragma once

#include <bitvelocity/adapter/http.hpp>
#include <bitvelocity/adapter/protocol.hpp>

namespace bv::devices {

/// What the provisioning route needs, because its callers have no credential and so do not pass the guard.
struct provisioning_options {
  runtime::gateway* entities = nullptr;    ///< must outlive the routes
  std::shared_ptr<edge::throttle> limits;  ///< null: none
  std::function<void(const edge::noteworthy&)> audit = [](const edge::noteworthy&) {};
  std::function<bool(std::string_view)> has_tenant = [](std::string_view) { return true; };
};

/// Adds the routes that respond with a new token or provisioning key. They are no commands of a contract, because the
/// secret is stored nowhere. `door` must outlive the routes.
result<void> add_credential_routes(http::route_table& routes, const edge::guard& door, provisioning_options options);

}  // namespace bv::devices
