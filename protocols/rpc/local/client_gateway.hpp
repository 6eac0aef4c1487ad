#pragma once

#include <memory>
#include <string>

#include "actors/runtime/gateway.hpp"

namespace bv::rpc {

/// The way to a node's entities for one client, who can't be taken for the system:
/// - a request that names no principal is the client's own;
/// - its command ids never meet those of other principals, nor those that sagas and timers make.
/// What it may not send, an edge::guard refuses: `entities`, which must outlive it, is one or is behind one.
std::unique_ptr<runtime::gateway> make_client_gateway(runtime::gateway& entities, std::string principal);

}  // namespace bv::rpc
