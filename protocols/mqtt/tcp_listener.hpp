#pragma once

#include <boost/asio/posix/stream_descriptor.hpp>
#include <memory>

#include "protocols/edge/listening_socket.hpp"
#include "protocols/edge/server_watch.hpp"
#include "protocols/mqtt/server_thread.hpp"
#include "protocols/tls/server_certificate.hpp"

namespace bv::mqtt {

/// Accepts MQTT over TCP or TLS. It is created and destroyed on the server's thread.
class tcp_listener {
 public:
  /// `certificate` is null for plaintext. `watch` may be null.
  tcp_listener(server_thread& home, edge::listening_socket socket, std::shared_ptr<tls::server_certificate> certificate,
               edge::server_watch* watch);
  ~tcp_listener();
  tcp_listener(const tcp_listener&) = delete;
  tcp_listener& operator=(const tcp_listener&) = delete;

 private:
  void accept_waiting();

  server_thread& home_;
  const edge::listening_socket socket_;
  const std::shared_ptr<tls::server_certificate> certificate_;
  edge::server_watch* const watch_;
  boost::asio::posix::stream_descriptor readiness_;  ///< borrows socket_
  boost::asio::steady_timer pause_;
  const std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
};

}  // namespace bv::mqtt
