#pragma once

#include <caf/fwd.hpp>
#include <memory>
#include <optional>
#include <string>

#include "protocols/basp/session.hpp"
#include "protocols/caf_gateway/server_context.hpp"
#include "protocols/cluster/channel/wire.hpp"

namespace bv::caf_gateway {

class request_handler;

/// One client: its socket, its BASP session, and the only actor that it can reach. Event loop only.
///
///     handshake ──> serving ──> draining ──> exiting ──> lingering ──> closed
///
/// An error or a timeout leads from any state to `closed`.
class connection final : cluster::wire_listener, basp::session_listener {
 public:
  /// `on_closed` must not destroy the connection during the call.
  connection(caf::actor_system& system, server_context context, std::string address, std::function<void()> on_closed);

  /// Takes over the socket. `tls`: null for plaintext.
  void start(int socket, ssl_ctx_st* tls, instant now);
  /// Enforces deadlines, and advances a shutdown by one state.
  void tick(instant now);
  /// Begins a shutdown: the client gets the responses in flight, and then a down message.
  void drain(instant now);

 private:
  enum class state { handshake, serving, draining, exiting, lingering, closed };

  void on_ready() override;
  void on_bytes(bytes_view data) override;
  void on_written() override;
  void on_broken(const error& why) override;
  void on_lingered() override { close(); }
  void on_output() override;
  void on_session_failed(const error& why) override { fail(why); }

  void check_login(instant now);
  void stop_actor();
  void fail(const error& why);
  void close();

  caf::actor_system& system_;
  const server_context context_;
  const std::string address_;
  const std::function<void()> on_closed_;
  std::shared_ptr<cluster::wire> wire_;
  std::shared_ptr<request_handler> requests_;
  caf::strong_actor_ptr actor_;
  std::optional<basp::session> session_;
  state state_ = state::handshake;
  instant deadline_;  ///< of the login, or of the current state of a shutdown
  std::size_t bytes_before_login_ = 0;
  bool writing_ = false;
};

}  // namespace bv::caf_gateway
