#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "protocols/amqp/settings.hpp"
#include "protocols/connector/poller.hpp"
#include "protocols/tls/openssl.hpp"

namespace bv::amqp {

using connector::instant, connector::poller, connector::steady_now;

/// Verifies that the broker is `host`, and presents the client certificate if there is one. Reads the files again.
/// Errors: `tls_failed`, `certificate_unreadable`, `key_unreadable`, `key_mismatch`.
result<openssl::session> tls_session(const settings& config, const std::string& host);

/// A TCP connection, with or without TLS, whose reads and writes never block.
class broker_socket {
 public:
  /// Tries each IP address of the broker. Errors: `amqp_unreachable`, and those of tls_session().
  static result<std::unique_ptr<broker_socket>> open(const settings& config, const config::listen_address& broker,
                                                     const poller& waiter);
  explicit broker_socket(int descriptor) : descriptor_(descriptor) {}
  broker_socket(const broker_socket&) = delete;
  broker_socket& operator=(const broker_socket&) = delete;
  ~broker_socket();

  /// Both return 0 if they would block. Errors: `amqp_connection_lost`, `tls_failed`.
  result<std::size_t> read(std::span<char> buffer);
  result<std::size_t> write(std::string_view bytes);
  [[nodiscard]] int descriptor() const { return descriptor_; }

 private:
  result<void> start_tls(const poller& waiter, instant deadline);
  [[nodiscard]] result<std::size_t> tls_outcome(int returned) const;

  const int descriptor_;
  openssl::session tls_;
};

}  // namespace bv::amqp
