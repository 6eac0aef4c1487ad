// The MQTT broker of a node with few fast publishers, and with idle devices.
#include "tools/bench/mqtt/mqtt_bench.hpp"

#include "tools/bench/harness/closed_loop.hpp"
#include "tools/bench/mqtt/mqtt_load.hpp"

namespace bv::bench {
namespace {

using mqtt::packet_type;

/// Each subscribes unless it has resumed.
result<void> connect_devices(client_pool& clients, std::uint64_t count, bool resumes) {
  for (std::size_t device = 0; device < count; ++device) BV_TRY(clients.connect(device_connect(device)));
  std::uint64_t ready = 0, unexpected = 0;
  const auto on_packet = [&](std::size_t device, bytes_view packet) {
    const auto type = type_of_packet(packet);
    if (type == packet_type::suback) unexpected += packet.back() != 1;
    if (type == packet_type::connack) unexpected += (packet[2] == 1) != resumes || packet[3] != 0;
    if (type == packet_type::connack && !resumes) clients.output(device) += device_subscriptions(device);
    ready += type == (resumes ? packet_type::connack : packet_type::suback);
  };
  BV_TRY(clients.run_until([&] { return unexpected > 0 || ready == (resumes ? count : 2 * count); }, on_packet));
  if (unexpected > 0) return check_failed("a device was rejected, or its session was not as expected");
  return {};
}

}  // namespace

result<bench_result> run_mqtt_qos0(const bench_options& options) {
  return measure_delivery(options, "mqtt-qos0", {.qos = 0, .publishers = 8, .window = 20});
}
result<bench_result> run_mqtt_qos1(const bench_options& options) {
  return measure_delivery(options, "mqtt-qos1", {.publishers = 8, .window = 128});
}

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
