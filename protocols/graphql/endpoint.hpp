#pragma once

#include <memory>

#include "protocols/edge/environment.hpp"
#include "protocols/graphql/engine.hpp"
#include "protocols/http/endpoint.hpp"

namespace bv::graphql {

/// GET or POST of /api/graphql (GraphQL over HTTP), which may also become a stream of events or a WebSocket. Both must outlive it.
std::unique_ptr<http::endpoint> make_endpoint(engine& node, const edge::environment& around);

}  // namespace bv::graphql
