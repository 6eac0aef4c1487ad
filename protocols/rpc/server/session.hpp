#pragma once

#include <functional>
#include <memory>
#include <string>

#include "protocols/edge/server_watch.hpp"
#include "protocols/rpc/event_loop.hpp"
#include "protocols/rpc/node_client.hpp"
#include "protocols/rpc/rpc.capnp.h"
#include "protocols/rpc/server/server.hpp"

namespace bv::rpc {

/// What all clients of a server have in common.
struct served_node {
  event_loop& loop;
  const server::client_maker& client_for;
  const limits& bounds;
  counters& counted;
  std::string name;
  wire::Contracts::Reader contracts;
  edge::server_watch* watch = nullptr;  ///< null: nobody is told
  runtime::tracer* tracer = nullptr;    ///< may be null
  bool stopping = false;                ///< new calls are refused
  std::size_t calls_in_flight = 0;
  std::function<std::string(const entity_key&)> leader_of = {};
};

/// What one connection has under way, however often it says hello.
struct connection_load {
  std::size_t calls = 0, followers = 0;
  bool by_operators_socket = false;
  std::string address = {};
};

/// What whoever connects gets. `introduced` is called when he has said
/// who he is. On the loop's thread; `node` must outlive the loop's calls.
wire::Door::Client make_door(served_node& node, std::shared_ptr<connection_load> load,
                             std::function<void()> introduced);

}  // namespace bv::rpc
