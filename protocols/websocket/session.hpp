#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "protocols/edge/door/door.hpp"
#include "protocols/edge/server_watch.hpp"
#include "protocols/websocket/connection.hpp"

namespace bv::websocket {

inline constexpr std::string_view wire_name = "websocket";

struct counters {
  std::atomic<std::int64_t> connections_open{0};
  std::atomic<std::uint64_t> connections{0}, messages{0}, messages_refused{0};
};

/// What all sessions of a node have in common; it outlives them.
struct served_node {
  edge::door& door;
  settings how;
  edge::server_watch* watch = nullptr;  ///< null: nobody is told
  counters counted = {};
};

/// The subprotocol bv.v1 (docs/api/websocket.md). Without `who` its client has to say hello first. `traced_by`: his handshake's.
std::unique_ptr<conversation> make_session(served_node& node, std::shared_ptr<outlet> to,
                                           std::optional<edge::caller> who, runtime::caller traced_by,
                                           std::string address);

}  // namespace bv::websocket
