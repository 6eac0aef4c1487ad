#pragma once

#include "protocols/edge/door/door.hpp"
#include "protocols/http_client/guard.hpp"

namespace bv::webhook {

/// Of a command to an endpoint, on whichever wire it has come: checks what rules can't. Above all that who says where events
/// go may hear them himself; it writes into the command which types those are, whatever he has put there.
/// Errors: those of door::clear(); `not_yours`; and those that the contract names.
result<void> vet(const edge::door& in, const http_client::outbound_settings& outbound, const edge::caller& who,
                 runtime::command_request& request);

}  // namespace bv::webhook
