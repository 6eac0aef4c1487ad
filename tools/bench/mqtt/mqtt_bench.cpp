// The MQTT broker of a node, beside Mosquitto if it is installed. Each runs as a process and gets the same load.
#include "tools/bench/mqtt/mqtt_bench.hpp"

#include <cstring>
#include <filesystem>
#include <fstream>

#include "protocols/mqtt/domain/packets/client_packets.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/client_pool.hpp"
#include "tools/bench/harness/closed_loop.hpp"
#include "tools/server/node/open_files.hpp"

namespace bv::bench {
namespace {

using mqtt::packet_type;

constexpr std::chrono::milliseconds broker_ready_within{60'000};
constexpr std::size_t mqtt_publishers = 8, mqtt_payload_bytes = 64;

std::size_t mqtt_frame_size(bytes_view data) { return mqtt::packet_size(data).value_or(0); }
packet_type type_of_packet(bytes_view packet) {
  return static_cast<packet_type>(static_cast<unsigned char>(packet[0]) >> 4U);
}

struct mqtt_node {
  processes::reserved_port port;
  processes::process_cluster nodes;
};

result<mqtt_node> start_mqtt_node(const bench_options& options) {
  tools::raise_limit_of_open_files();
  BV_ASSIGN(auto port, processes::reserved_port::take());
  const processes::variable_list variables{{"BV_MQTT_ENABLED", "true"},
                                           {"BV_MQTT_LISTEN", "127.0.0.1:" + std::to_string(port.number())}};
  BV_ASSIGN(auto nodes,
            processes::process_cluster::make(
                {.folder = options.folder + "/node", .names = {"a"}, .replicas = 1, .variables = variables}));
  BV_TRY(nodes.start(broker_ready_within));
  return mqtt_node{std::move(port), std::move(nodes)};
}

/// Stores nothing, and drops no message of a slow client. Nothing if it is not installed.
result<std::optional<processes::child_process>> start_mosquitto(const std::string& folder, std::uint16_t port) {
  const std::string program = "/usr/sbin/mosquitto", config = folder + "/mosquitto.conf";
  if (!std::filesystem::exists(program)) return std::nullopt;
  // If it changed its user, the kernel would no longer end it with this process.
  std::ofstream(config) << "listener " << port
                        << " 127.0.0.1\nallow_anonymous true\npersistence false\nset_tcp_nodelay true\n"
                        << "max_inflight_messages 0\nmax_queued_messages 0\nlog_type error\nuser root\n";
  BV_ASSIGN(auto process,
            processes::child_process::start(
                {.program = program, .arguments = {"-c", config}, .log_file = folder + "/mosquitto.log"}));
  while (!client_pool(port, mqtt_frame_size).connect({}))
    if (const auto end = process.wait(between_looks)) return check_failed("Mosquitto did not start: " + describe(*end));
  return process;
}

/// Publishers send to one subscriber. A message is in flight until the subscriber has it and, with QoS 1, its publisher
/// has the PUBACK.
class delivery_load {
 public:
  delivery_load(std::uint16_t port, std::uint8_t qos, std::uint64_t window)
      : clients_(port, mqtt_frame_size), qos_(qos), window_(window) {}

  /// Messages per second.
  result<double> run(double seconds) {
    BV_TRY(connect());
    const auto start = wall_seconds();
    for (std::size_t client = 0; client < mqtt_publishers; ++client) refill(client);
    const auto is_over = [&] {
      stopping_ = stopping_ || wall_seconds() - start >= seconds;
      return stopping_ && std::ranges::all_of(publishers_, [&](const publisher& each) { return in_flight(each) == 0; });
    };
    BV_TRY(clients_.run_until(is_over, std::bind_front(&delivery_load::on_packet, this)));
    if (out_of_order_) return check_failed("a message was lost, repeated or out of order");
    return static_cast<double>(delivered_) / (wall_seconds() - start);
  }

  std::vector<float> delays_ms;

 private:
  struct publisher {
    std::uint64_t sent = 0, acknowledged = 0, delivered = 0;
  };
  struct stamp {
    std::uint64_t client, number;
    double sent_at;
  };

  result<void> connect() {
    for (std::size_t client = 0; client <= mqtt_publishers; ++client) {
      const auto id = "load-" + std::to_string(client);
      BV_TRY(clients_.connect(mqtt::encode_connect({.client_id = id}) +
                              (client == mqtt_publishers ? mqtt::encode_subscribe(1, "load/#", qos_) : "")));
    }
    std::size_t responses = 0;
    return clients_.run_until([&] { return responses == mqtt_publishers + 2; }, [&](auto...) { ++responses; });
  }

  [[nodiscard]] std::uint64_t in_flight(const publisher& of) const {
    return of.sent - (qos_ == 0 ? of.delivered : std::min(of.acknowledged, of.delivered));
  }

  void refill(std::size_t client) {
    for (auto& source = publishers_[client]; !stopping_ && in_flight(source) < window_; ++source.sent) {
      constexpr std::uint64_t timed_every = 64;
      const stamp mark{client, source.sent, source.sent % timed_every == 0 ? wall_seconds() : 0};
      std::array<char, mqtt_payload_bytes> payload{};
      std::memcpy(payload.data(), &mark, sizeof mark);
      const auto topic = "load/" + std::to_string(client);
      mqtt::append_publish(clients_.output(client),
                           {{topic, {payload.data(), payload.size()}, {}, qos_},
                            static_cast<std::uint16_t>(source.sent % UINT16_MAX + 1)},
                           mqtt::version::v5);
    }
  }

  void on_packet(std::size_t client, bytes_view packet) {
    const auto type = type_of_packet(packet);
    if (type == packet_type::puback) ++publishers_[client].acknowledged;
    if (type != packet_type::publish) return client < mqtt_publishers ? refill(client) : void();
    auto protocol = mqtt::version::v5;
    const auto received = std::get<mqtt::publish_packet>(mqtt::decode(packet, protocol, scratch_).value());
    if (qos_ > 0) mqtt::append_ack(clients_.output(client), {packet_type::puback, received.packet_id}, protocol);
    stamp mark{};
    std::memcpy(&mark, received.message.payload.data(), sizeof mark);
    out_of_order_ = out_of_order_ || mark.number != publishers_.at(mark.client).delivered;
    ++publishers_.at(mark.client).delivered;
    ++delivered_;
    if (mark.sent_at > 0) delays_ms.push_back(static_cast<float>((wall_seconds() - mark.sent_at) * 1e3));
    refill(mark.client);
  }

  client_pool clients_;
  const std::uint8_t qos_;
  const std::uint64_t window_;
  std::array<publisher, mqtt_publishers> publishers_{};
  bytes scratch_;
  std::uint64_t delivered_ = 0;
  bool stopping_ = false, out_of_order_ = false;
};

result<bench_result> measure_delivery(const bench_options& options, std::uint8_t qos, std::uint64_t window) {
  BV_ASSIGN(auto node, start_mqtt_node(options));
  BV_ASSIGN(const auto peer_port, processes::reserved_port::take());
  BV_ASSIGN(const auto peer, start_mosquitto(options.folder, peer_port.number()));
  // The peer runs before and after, because the machine's speed drifts.
  const auto run_peer = [&] {
    return peer ? delivery_load(peer_port.number(), qos, window).run(options.seconds / 4) : 0;
  };
  BV_ASSIGN(const auto before, run_peer());
  delivery_load load(node.port.number(), qos, window);
  BV_ASSIGN(const auto rate, load.run(options.seconds / 2));
  BV_ASSIGN(const auto after, run_peer());
  bench_result said{.name = "mqtt-qos" + std::to_string(qos),
                    .value = rate,
                    .unit = "messages/s",
                    .p50_ms = quantile(load.delays_ms, 0.5),
                    .p99_ms = quantile(load.delays_ms, 0.99),
                    .in_flight = mqtt_publishers * window,
                    .durability = qos == 0 ? "" : "fsync",
                    .seed = options.seed,
                    .checks = {"every message arrived once and in order"}};
  if (peer) {
    said.reference = "Mosquitto without persistence";
    said.reference_value = (before + after) / 2;
    said.ratio = rate / *said.reference_value;
  }
  BV_TRY(node.nodes.stop(broker_ready_within));
  return said;
}

/// Each has a persistent session and a will, and subscribes to its commands and its twin unless it has resumed.
result<void> connect_devices(client_pool& clients, std::uint64_t count, bool resumes) {
  const auto prefix_of = [](std::size_t device) { return "devices/sensor-" + std::to_string(device); };
  for (std::size_t device = 0; device < count; ++device) {
    const auto id = "sensor-" + std::to_string(device), status = prefix_of(device) + "/status";
    BV_TRY(clients.connect(mqtt::encode_connect({.client_id = id,
                                                 .clean_start = false,
                                                 .keep_alive_s = 600,
                                                 .session_expiry_s = 3600,
                                                 .will = mqtt::message_view{status, "offline", {}, 1, true}})));
  }
  std::uint64_t ready = 0, unexpected = 0;
  const auto on_packet = [&](std::size_t device, bytes_view packet) {
    const auto type = type_of_packet(packet);
    if (type == packet_type::suback) unexpected += packet.back() != 1;
    if (type == packet_type::connack) unexpected += (packet[2] == 1) != resumes || packet[3] != 0;
    if (type == packet_type::connack && !resumes)
      clients.output(device) += mqtt::encode_subscribe(1, prefix_of(device) + "/commands/#", 1) +
                                mqtt::encode_subscribe(2, prefix_of(device) + "/twin/desired", 1);
    ready += type == (resumes ? packet_type::connack : packet_type::suback);
  };
  BV_TRY(clients.run_until([&] { return unexpected > 0 || ready == (resumes ? count : 2 * count); }, on_packet));
  if (unexpected > 0) return check_failed("a device was rejected, or its session was not as expected");
  return {};
}

}  // namespace

result<bench_result> run_mqtt_qos0(const bench_options& options) { return measure_delivery(options, 0, 20); }
result<bench_result> run_mqtt_qos1(const bench_options& options) { return measure_delivery(options, 1, 128); }

result<bench_result> run_mqtt_memory(const bench_options& options) {
  const auto count = listeners_of(options);
  BV_ASSIGN(auto node, start_mqtt_node(options));
  const auto before = resident_bytes(node.nodes[0].pid());
  client_pool devices(node.port.number(), mqtt_frame_size);
  BV_TRY(connect_devices(devices, count, false));
  let_pass(std::chrono::duration<double>(options.seconds));  // the allocator returns freed memory over ten seconds
  return bench_result{.name = "mqtt-memory",
                      .value = std::max(1.0, resident_bytes(node.nodes[0].pid()) - before) / static_cast<double>(count),
                      .unit = "bytes a device",
                      .in_flight = count,
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"each connection and subscription was confirmed"}};
}

result<bench_result> run_mqtt_reconnect(const bench_options& options) {
  const auto count = listeners_of(options);
  BV_ASSIGN(auto node, start_mqtt_node(options));
  std::optional<client_pool> devices(std::in_place, node.port.number(), mqtt_frame_size);
  BV_TRY(connect_devices(*devices, count, false));
  node.nodes[0].kill();
  devices.emplace(node.port.number(), mqtt_frame_size);
  BV_TRY(node.nodes.start(broker_ready_within));
  const auto start = wall_seconds();
  BV_TRY(connect_devices(*devices, count, true));
  return bench_result{.name = "mqtt-reconnect",
                      .value = wall_seconds() - start,
                      .unit = "s",
                      .in_flight = count,
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"each device resumed its session"}};
}

}  // namespace bv::bench
