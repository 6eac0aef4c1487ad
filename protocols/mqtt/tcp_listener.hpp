#pragma once

#include <memory>

#include "protocols/edge/listening_socket.hpp"
#include "protocols/edge/server_watch.hpp"
#include "protocols/mqtt/socket_loop.hpp"
#include "protocols/threads/accept_loop.hpp"
#include "protocols/tls/server_certificate.hpp"

namespace bv::mqtt {

/// Accepts MQTT over TCP or TLS. It is created and destroyed on the server's thread.
class tcp_listener {
 public:
  /// `certificate` is null for plaintext. `watch` may be null. The sockets take turns on `loops`, which must outlive
  /// them; a null entry stands for the server's thread.
  tcp_listener(server_thread& home, std::vector<socket_loop*> loops, edge::listening_socket socket,
               std::shared_ptr<tls::server_certificate> certificate, edge::server_watch* watch);

 private:
  void on_connection(int socket, const sockaddr_storage& from);

  server_thread& home_;
  const std::vector<socket_loop*> loops_;
  std::size_t accepted_ = 0;
  const edge::listening_socket socket_;
  const std::shared_ptr<tls::server_certificate> certificate_;
  edge::server_watch* const watch_;
  threads::accept_loop acceptor_;
};

}  // namespace bv::mqtt
