#pragma once

#include <map>
#include <memory>
#include <set>

#include "protocols/mqtt/domain/sim/hosted_server.hpp"

namespace bv::mqtt {

/// An MQTT 5 client with a persistent session, as the standard describes it. It reconnects to any node after a failure
/// and repeats what was not acknowledged.
class simulated_client {
 public:
  struct script {
    std::string name;
    std::string filter = {};  ///< empty: it does not subscribe
    std::uint8_t qos = 1;
    bool has_will = false;
    std::uint64_t drop_per_mille = 0;  ///< of received packets, after which it loses its connection
    bool retains = false;              ///< each message, on a topic of its own
    bool announces = false;            ///< each connection, with QoS 0
  };
  struct callbacks {
    /// The current server of a node; null if the node does not serve.
    std::function<std::shared_ptr<hosted_server>(std::size_t node)> server_of;
    /// The broker has taken responsibility for a message, or for a will.
    std::function<void(const std::string& payload)> on_acknowledged;
    std::function<void(const message_view&)> on_message;
    std::function<void()> on_session_lost;
    std::function<void()> on_subscribed;  ///< once
  };

  /// `env` must outlive it, and it must outlive the world's events.
  simulated_client(const sim::workload_environment& env, script plan, callbacks with);

  void connect();
  void publish(std::string payload);
  /// Loses its connection, and does not reconnect.
  void stop();
  [[nodiscard]] bool is_subscribed() const { return subscribed_; }
  [[nodiscard]] bool has_unacknowledged() const { return !outgoing_.empty(); }

 private:
  struct socket;
  struct outgoing {
    std::string payload;
    bool sent = false, released = false;
  };

  void send(bytes data);
  void on_data(bytes_view data);
  void on_packet(bytes_view packet);
  void on_connack(bytes_view packet);
  void on_ack(const ack_packet& ack);
  void on_publish(const publish_packet& packet);
  void send_ack(packet_type type, std::uint16_t packet_id);
  void send_outgoing(std::uint16_t packet_id, outgoing& message);
  void keep_alive(const std::shared_ptr<socket>& watched);
  void disconnect(std::string_view why);
  [[nodiscard]] std::string will_payload() const { return "will " + script_.name + " " + std::to_string(attempts_); }

  const sim::workload_environment& env_;
  const script script_;
  const callbacks with_;
  runtime::random_source random_;
  std::shared_ptr<socket> socket_;
  std::map<std::uint16_t, outgoing> outgoing_;
  std::set<std::uint16_t> unreleased_;
  std::uint64_t attempts_ = 0;
  std::uint16_t last_packet_id_ = 1;  ///< SUBSCRIBE has 1
  bool connected_ = false, had_session_ = false, subscribed_ = false, stopped_ = false;
};

}  // namespace bv::mqtt
