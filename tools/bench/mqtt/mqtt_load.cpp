#include "tools/bench/mqtt/mqtt_load.hpp"

#include <fmt/format.h>

#include <cstring>
#include <filesystem>
#include <fstream>

#include "tools/bench/harness/closed_loop.hpp"
#include "tools/server/node/open_files.hpp"

namespace bv::bench {
namespace {

constexpr std::size_t mqtt_payload_bytes = 64;

struct message_stamp {
  std::uint64_t client, number;
  double sent_at;
};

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

}  // namespace

result<mqtt_node> start_mqtt_node(const bench_options& options, int partitions) {
  tools::raise_limit_of_open_files();
  BV_ASSIGN(auto port, processes::reserved_port::take());
  const processes::variable_list variables{{"BV_MQTT_ENABLED", "true"},
                                           {"BV_MQTT_LISTEN", "127.0.0.1:" + std::to_string(port.number())}};
  BV_ASSIGN(auto nodes,
            processes::process_cluster::make({.folder = options.folder + "/node",
                                              .names = {"a"},
                                              .replicas = 1,
                                              .variables = variables,
                                              .tables = fmt::format("[mqtt]\npartitions = {}\n", partitions)}));
  BV_TRY(nodes.start(broker_ready_within));
  return mqtt_node{std::move(port), std::move(nodes)};
}

std::string device_topic(std::uint64_t device, std::string_view below) {
  return fmt::format("devices/sensor-{}/{}", device, below);
}

bytes device_connect(std::uint64_t device) {
  const auto id = fmt::format("sensor-{}", device), status = device_topic(device, "status");
  return mqtt::encode_connect({.client_id = id,
                               .clean_start = false,
                               .keep_alive_s = 600,
                               .session_expiry_s = 24 * 3600,
                               .will = mqtt::message_view{status, "offline", {}, 1, true}});
}

bytes device_subscriptions(std::uint64_t device) {
  return mqtt::encode_subscribe(1, device_topic(device, "commands/#"), 1) +
         mqtt::encode_subscribe(2, device_topic(device, "twin/desired"), 1);
}

result<double> delivery_load::run(double seconds, int pid) {
  BV_TRY(connect());
  const auto start = wall_seconds(), cpu_before = cpu_seconds_of(pid);
  for (std::size_t client = 0; client < publishers_.size(); ++client) refill(client);
  const auto is_over = [&] {
    stopping_ = stopping_ || wall_seconds() - start >= seconds;
    return stopping_ && std::ranges::all_of(publishers_, [&](const publisher& each) { return in_flight(each) == 0; });
  };
  BV_TRY(clients_.run_until(is_over, std::bind_front(&delivery_load::on_packet, this)));
  if (out_of_order_) return check_failed("a message was lost, repeated or out of order");
  cpu_us_per_message = (cpu_seconds_of(pid) - cpu_before) * 1e6 / static_cast<double>(delivered_);
  return static_cast<double>(delivered_) / (wall_seconds() - start);
}

result<void> delivery_load::connect() {
  for (std::size_t client = 0; client < publishers_.size(); ++client) {
    publishers_[client].topic = fmt::format("devices/load-{}/readings", client);
    BV_TRY(clients_.connect(mqtt::encode_connect({.client_id = fmt::format("load-{}", client)})));
  }
  BV_TRY(clients_.connect(
      mqtt::encode_connect({.client_id = "reader", .session_expiry_s = shape_.is_persistent ? 3600U : 0U}) +
      mqtt::encode_subscribe(1, "devices/+/readings", shape_.qos)));
  std::size_t responses = 0;
  return clients_.run_until([&] { return responses == publishers_.size() + 2; }, [&](auto...) { ++responses; });
}

std::uint64_t delivery_load::in_flight(const publisher& source) const {
  return source.sent - (shape_.qos == 0 ? source.delivered : std::min(source.acknowledged, source.delivered));
}

void delivery_load::refill(std::size_t client) {
  for (auto& source = publishers_[client]; !stopping_ && in_flight(source) < shape_.window; ++source.sent) {
    constexpr std::uint64_t timed_every = 64;
    const message_stamp mark{client, source.sent, (source.sent + client) % timed_every == 0 ? wall_seconds() : 0};
    std::array<char, mqtt_payload_bytes> payload{};
    std::memcpy(payload.data(), &mark, sizeof mark);
    mqtt::append_publish(clients_.output(client),
                         {{source.topic, {payload.data(), payload.size()}, {}, shape_.qos},
                          static_cast<std::uint16_t>(source.sent % UINT16_MAX + 1)},
                         mqtt::version::v5);
  }
}

void delivery_load::on_packet(std::size_t client, bytes_view packet) {
  const auto type = type_of_packet(packet);
  if (type == mqtt::packet_type::puback) ++publishers_[client].acknowledged;
  if (type != mqtt::packet_type::publish) return client < publishers_.size() ? refill(client) : void();
  auto protocol = mqtt::version::v5;
  const auto received = std::get<mqtt::publish_packet>(mqtt::decode(packet, protocol, scratch_).value());
  if (shape_.qos > 0)
    mqtt::append_ack(clients_.output(client), {mqtt::packet_type::puback, received.packet_id}, protocol);
  message_stamp mark{};
  std::memcpy(&mark, received.message.payload.data(), sizeof mark);
  out_of_order_ = out_of_order_ || mark.number != publishers_.at(mark.client).delivered;
  ++publishers_.at(mark.client).delivered;
  ++delivered_;
  if (mark.sent_at > 0) delays_ms.push_back(static_cast<float>((wall_seconds() - mark.sent_at) * 1e3));
  refill(mark.client);
}

result<bench_result> measure_delivery(const bench_options& options, std::string name, delivery_shape shape) {
  BV_ASSIGN(auto node, start_mqtt_node(options, shape.partitions));
  BV_ASSIGN(const auto peer_port, processes::reserved_port::take());
  BV_ASSIGN(const auto peer, start_mosquitto(options.folder, peer_port.number()));
  // The peer runs before and after, because the machine's speed drifts.
  double peer_cpu_us = 0;
  const auto run_peer = [&]() -> result<double> {
    if (!peer) return 0;
    delivery_load load(peer_port.number(), shape);
    BV_ASSIGN(const auto rate, load.run(options.seconds / 4, peer->pid()));
    peer_cpu_us += load.cpu_us_per_message / 2;
    return rate;
  };
  BV_ASSIGN(const auto before, run_peer());
  std::optional<delivery_load> load(std::in_place, node.port.number(), shape);
  BV_ASSIGN(const auto rate, load->run(options.seconds / 2, node.nodes[0].pid()));
  bench_result report{.name = std::move(name),
                      .value = rate,
                      .unit = "messages/s",
                      .p50_ms = quantile(load->delays_ms, 0.5),
                      .p99_ms = quantile(load->delays_ms, 0.99),
                      .in_flight = shape.publishers * shape.window,
                      .durability = shape.qos == 0 ? "" : "fsync",
                      .seed = options.seed,
                      .checks = {"every message arrived once and in order",
                                 fmt::format("the node took {:.1f} us of CPU per message", load->cpu_us_per_message)}};
  load.reset();
  BV_TRY(node.nodes.stop(broker_ready_within));
  BV_ASSIGN(const auto after, run_peer());
  if (peer) {
    report.reference = "Mosquitto without persistence";
    report.reference_value = (before + after) / 2;
    report.ratio = rate / *report.reference_value;
    report.checks.back() += fmt::format(", and Mosquitto {:.1f} us", peer_cpu_us);
  }
  return report;
}

}  // namespace bv::bench
