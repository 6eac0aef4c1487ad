// What the MQTT benchmarks share. Each broker runs as a process of its own.
#pragma once

#include <array>

#include "protocols/mqtt/domain/packets/client_packets.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/client_pool.hpp"

namespace bv::bench {

inline constexpr std::chrono::milliseconds broker_ready_within{60'000};
/// As in the config of a new project.
inline constexpr int fleet_partitions = 8;

inline std::size_t mqtt_frame_size(bytes_view data) { return mqtt::packet_size(data).value_or(0); }
inline mqtt::packet_type type_of_packet(bytes_view packet) {
  return static_cast<mqtt::packet_type>(static_cast<unsigned char>(packet[0]) >> 4U);
}

struct mqtt_node {
  processes::reserved_port port;
  processes::process_cluster nodes;
};
result<mqtt_node> start_mqtt_node(const bench_options& options, int partitions = 1);

/// A device has a persistent session and a will, and subscribes to its commands and its twin.
std::string device_topic(std::uint64_t device, std::string_view below);
bytes device_connect(std::uint64_t device);
bytes device_subscriptions(std::uint64_t device);

struct delivery_shape {
  std::uint8_t qos = 1;
  std::size_t publishers = 1000;
  std::uint64_t window = 1;    ///< of each publisher
  bool is_persistent = false;  ///< the subscriber's session
  int partitions = 1;
};

/// Publishers send to one subscriber. A message is in flight until the subscriber has it and, with QoS 1, its publisher
/// has the PUBACK.
class delivery_load {
 public:
  delivery_load(std::uint16_t port, delivery_shape shape)
      : clients_(port, mqtt_frame_size), shape_(shape), publishers_(shape.publishers) {}

  /// Messages per second. `pid` is the broker's.
  result<double> run(double seconds, int pid);

  std::vector<float> delays_ms;
  double cpu_us_per_message = 0;  ///< of the broker

 private:
  struct publisher {
    std::string topic;
    std::uint64_t sent = 0, acknowledged = 0, delivered = 0;
  };

  result<void> connect();
  [[nodiscard]] std::uint64_t in_flight(const publisher& source) const;
  void refill(std::size_t client);
  void on_packet(std::size_t client, bytes_view packet);

  client_pool clients_;
  const delivery_shape shape_;
  std::vector<publisher> publishers_;
  bytes scratch_;
  std::uint64_t delivered_ = 0;
  bool stopping_ = false, out_of_order_ = false;
};

/// Runs the load on a node, and on Mosquitto if it is installed.
result<bench_result> measure_delivery(const bench_options& options, std::string name, delivery_shape shape);

}  // namespace bv::bench
