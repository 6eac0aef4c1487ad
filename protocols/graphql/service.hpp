#pragma once

#include <memory>

#include "protocols/edge/environment.hpp"
#include "protocols/edge/service.hpp"

namespace bv::graphql {

/// GraphQL on HTTP's port, which `around` must have: /api/graphql, its schema and its manual.
std::unique_ptr<edge::service> make_service(const edge::environment& around);

}  // namespace bv::graphql
