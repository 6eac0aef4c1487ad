#pragma once

#include <memory>

#include "protocols/mqtt/server_thread.hpp"
#include "runtime/query.hpp"

namespace bv::mqtt {

/// The query ListMqttClients of a node that serves MQTT. It waits for the server's thread, so it is only for the threads
/// on which the API gateway reads. `server` must outlive its use, and be set before the first.
std::shared_ptr<const runtime::query_handler> make_client_query(std::optional<server_thread>& server,
                                                                std::shared_ptr<const runtime::projection_view> rows);

}  // namespace bv::mqtt
