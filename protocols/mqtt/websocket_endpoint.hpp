#pragma once

#include <memory>

#include "protocols/edge/door/credentials.hpp"
#include "protocols/http/endpoint.hpp"
#include "protocols/mqtt/server_thread.hpp"

namespace bv::mqtt {

/// MQTT over WebSocket on the HTTP port (MQTT 5, section 6). `callers` must outlive it.
std::unique_ptr<http::endpoint> make_websocket_endpoint(server_thread& home, const edge::credentials& callers);

}  // namespace bv::mqtt
