#pragma once

#include <memory>

#include "protocols/edge/door/guard.hpp"

namespace bv::rpc {

/// The entities as one client sees them. A command that names a principal is that one's, if he may speak for him. Command
/// ids of two principals never meet each other, nor those of sagas and timers. `entities` must outlive it.
std::unique_ptr<runtime::gateway> make_client_gateway(const edge::guard& entities, edge::caller who);

/// Whose a command is that a client has sent, as above; makes its ids that one's.
result<edge::caller> sender_of(const edge::guard& entities, const edge::caller& client,
                               runtime::command_request& request);

}  // namespace bv::rpc
