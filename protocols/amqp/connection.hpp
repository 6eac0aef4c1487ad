#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/amqp/broker.hpp"
#include "protocols/amqp/frames.hpp"
#include "protocols/amqp/socket.hpp"
#include "protocols/amqp/topology.hpp"

namespace bv::amqp {

/// A connection with one open channel. After any error it can only be destroyed. Errors name the broker's address:
/// `amqp_unreachable`, `tls_failed`, `amqp_access_refused`, `amqp_not_found`, `amqp_precondition_failed`,
/// `amqp_connection_lost`, `amqp_protocol_error`. Threads: the one that waits in the poller.
class connection {
 public:
  /// Tries each broker once. `name` appears in the broker's list of connections. Also error `secret_unavailable`.
  static result<std::unique_ptr<connection>> open(broker& target, const std::string& name, const poller& waiter);
  connection(broker& target, std::string address, std::unique_ptr<broker_socket> socket, const poller& waiter);
  /// Closes it with a handshake if it is healthy and has nothing left to send, which takes at most a second.
  ~connection();

  // These wait for the broker's responses, unless the poller is stopped. declare() must be the first: it may replace
  // the channel.
  result<void> declare(const topology& wanted);
  result<void> enable_confirms();
  result<void> consume(const std::string& queue, std::uint16_t prefetch);

  /// Repeats a declaration without waiting, which creates what has been deleted since. transfer() reports a rejection.
  result<void> redeclare(const topology& wanted);
  /// What is added here is sent by transfer().
  frame_writer& output() { return output_; }
  /// Sends and receives what it can without blocking, including heartbeats. It replaces the contents of `received`
  /// with the channel's methods, also with those that came before an error.
  result<void> transfer(std::vector<broker_method>& received);
  /// While it is not reading, TCP stops the broker from sending more, and missing heartbeats are not an error.
  void set_reading(bool reading);

  /// What to wait for before the next transfer().
  [[nodiscard]] pollfd interest() const;
  [[nodiscard]] instant due() const;
  /// Error `amqp_blocked` while the broker does not read from publishers.
  [[nodiscard]] const std::optional<error>& blocked() const { return blocked_; }

 private:
  result<void> log_in(const std::string& name, const std::string& password);
  /// With `nowait`, the broker does not respond to these four.
  result<void> create(const topology& wanted, bool nowait);
  result<void> declare_queue(const queue_declaration& queue, bool nowait);
  result<void> send_queue_declaration(const queue_declaration& queue, bool lifts_delivery_limit, bool nowait);
  template <class Fields>
  result<void> send_declaration(amqp_method_number_t method, Fields fields, amqp_method_number_t response);
  template <class Fields>
  result<broker_method> call(amqp_method_number_t method, Fields fields, amqp_method_number_t response);
  result<broker_method> await(amqp_method_number_t response);
  result<void> pump();
  result<void> send();
  result<void> receive();
  result<void> handle(broker_method method);

  broker& broker_;
  const settings& config_;
  const std::string address_;
  const std::unique_ptr<broker_socket> socket_;
  const poller& waiter_;
  frame_writer output_;
  frame_reader input_;
  std::vector<char> read_buffer_;
  std::vector<broker_method> received_;
  std::optional<error> blocked_;
  std::uint32_t major_version_ = 0;          ///< of the broker
  std::set<std::string> limited_queues_;     ///< they should have unlimited deliveries, but exist without that argument
  instant next_heartbeat_ = instant::max();  ///< none before the interval is agreed
  instant last_received_;
  bool reading_ = true, open_ = false;
};

/// The errors for basic.return and basic.nack: `amqp_unroutable` and `amqp_publish_rejected`.
error publish_error(const broker_method& method, const std::string& exchange);

}  // namespace bv::amqp
