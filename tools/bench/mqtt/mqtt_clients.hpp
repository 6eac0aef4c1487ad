#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "actors/domains/mqtt/packets/packet.hpp"
#include "base/result.hpp"

namespace bv::bench {

/// Many MQTT 5 connections to one port of the loopback, on the calling thread.
class mqtt_clients {
 public:
  using handler = std::function<void(std::size_t client, mqtt::packet_type type, bytes_view packet)>;

  explicit mqtt_clients(std::uint16_t port);
  ~mqtt_clients();
  mqtt_clients(const mqtt_clients&) = delete;
  mqtt_clients& operator=(const mqtt_clients&) = delete;

  /// Opens the next connection, and sends `first` on it. Error `mqtt_load_failed`.
  result<void> connect(bytes_view first);
  /// What is appended here is sent by run_until().
  bytes& output(std::size_t client);
  /// Error `mqtt_load_failed` if a connection closes, or if nothing arrives for 30 s.
  result<void> run_until(const std::function<bool()>& done, const handler& on_packet);

 private:
  struct line {
    int socket;
    bytes input, output;
  };
  result<void> send_all();
  result<void> receive(std::size_t client, const handler& on_packet);

  const std::uint16_t port_;
  const int poller_;
  std::vector<line> lines_;
  std::vector<std::size_t> writers_;
  bytes buffer_ = bytes(std::size_t{256} << 10U, '\0');
};

}  // namespace bv::bench
