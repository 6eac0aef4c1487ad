#pragma once

#include <chrono>

#include "base/bytes.hpp"

namespace boost::asio {
class io_context;
}
namespace caf {
class actor_system;
class actor_system_config;
namespace io::network {
class multiplexer;
}
}  // namespace caf

namespace bv::basp {

class asio_multiplexer;

/// Adds CAF's middleman to an actor system, with an Asio event loop on a thread of its own. This middleman cannot open
/// sockets, so BASP only sees connections that were handed to it as a `session`. The system gets a random node id.
/// BASP sends a heartbeat on each connection every `heartbeat_interval` (0: never); it does not close silent ones.
void load_middleman(caf::actor_system_config& config, std::chrono::milliseconds heartbeat_interval);

// These need a system that was configured by load_middleman().

/// The event loop. Close everything that uses it before the system is destroyed.
boost::asio::io_context& io_of(caf::actor_system& system);
/// The system's node id, as BASP's handshake encodes it.
bytes encoded_node_id(caf::actor_system& system);

/// Brokers that get a message while a turn exists run when the outermost turn ends, instead of in later iterations of
/// the event loop. So a message passes from the socket through BASP to its actor in one iteration. Event loop only.
class turn {
 public:
  /// `backend` is the middleman's.
  explicit turn(caf::io::network::multiplexer& backend);
  ~turn();
  turn(const turn&) = delete;
  turn& operator=(const turn&) = delete;

 private:
  asio_multiplexer& loop_;
};

}  // namespace bv::basp
