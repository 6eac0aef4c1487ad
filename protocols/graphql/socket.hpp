#pragma once

#include <memory>
#include <string_view>

#include "protocols/edge/server_watch.hpp"
#include "protocols/graphql/engine.hpp"
#include "protocols/websocket/opening.hpp"

namespace bv::graphql {

inline constexpr std::string_view socket_protocol = "graphql-transport-ws";

/// That subprotocol, as graphql-ws describes it. `node` and `watch`, which may be null, must outlive it.
std::unique_ptr<websocket::conversation> make_socket(engine& node, const websocket::settings& how,
                                                     edge::server_watch* watch, std::shared_ptr<websocket::outlet> to,
                                                     websocket::visitor he);

}  // namespace bv::graphql
