#pragma once

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>
#include <memory>

namespace bv::caf_gateway {

class request_handler;

/// Spawns a connection's gateway_actor. It is a broker, so it runs on the event loop, as `requests` requires.
caf::strong_actor_ptr spawn_gateway_broker(caf::actor_system& system, std::shared_ptr<request_handler> requests);

}  // namespace bv::caf_gateway
