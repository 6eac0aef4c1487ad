#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/config/table.hpp"
#include "protocols/edge/environment.hpp"
#include "protocols/edge/service.hpp"

namespace bv::connector {
struct declared_tables;
}

namespace bv::edge {

struct outbound_service;  // protocols/edge/sagas/outbound.hpp

/// A way into the node: all that a node has to know of it, said in one place (docs/internals/adding-a-protocol.md).
struct protocol {
  std::string name;             ///< as its lines in the log are marked
  config::table settings = {};  ///< its table of the config file; without a name: it has none
  std::vector<config::table> more_settings = {};
  /// Where it listens on TCP; null if it does not. So a port is given once, and a node that starts again keeps its own.
  std::function<config::listen_address*(config::values&)> listens = {};
  /// Whether its own table says in words that anybody may come in there, unencrypted.
  std::function<bool(const config::values&)> said_open = {};
  /// How many file descriptors its clients may have at a time.
  std::function<std::size_t(const config::values&)> files = {};
  /// The certificate that it shows to clients, a PEM file: operators see in time when it ends. Empty: none.
  std::function<std::string(const config::values&)> certificate = {};
  /// Adds the connectors that its table declares; null if it is not a message broker's protocol.
  std::function<void(const config::values&, connector::declared_tables&)> connectors = {};
  /// Null if it is switched off.
  std::function<std::unique_ptr<service>(const environment&)> make;
  std::vector<std::string> apps = {};  ///< the applications that it belongs to; empty: it belongs to the platform
  /// The external service that it supplies to sagas, or null.
  std::shared_ptr<const outbound_service> outbound = {};
};

/// What a program speaks. A protocol may live on those before it: on HTTP's port, for one.
using protocol_list = std::shared_ptr<const std::vector<protocol>>;

}  // namespace bv::edge
