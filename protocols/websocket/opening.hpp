#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "protocols/edge/door/credentials.hpp"
#include "protocols/http/endpoint.hpp"
#include "protocols/websocket/connection.hpp"

namespace bv::websocket {

/// What the handshake has told of a client.
struct visitor {
  std::optional<edge::caller> who;  ///< nothing: he has shown nothing, and is to say it in his first message
  runtime::caller traced_by;
  std::string address;
};

/// Literals.
struct subprotocol {
  std::string_view name, wire;
};

/// Answers a request for a WebSocket: checks its origin, finds out who he is, and has `make` speak with him. Refuses with
/// `origin_not_allowed`, `subprotocol_unknown`, and as shake_hands() and credentials::identify().
void open(const http::call& call, const edge::credentials& callers, const settings& how, subprotocol spoken,
          std::function<std::unique_ptr<conversation>(std::shared_ptr<outlet> to, visitor he)> make);

}  // namespace bv::websocket
