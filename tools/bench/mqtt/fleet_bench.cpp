// What a fleet of devices does to the MQTT broker: many slow publishers, and many sessions and retained messages.
#include <fmt/format.h>

#include <fstream>
#include <sstream>

#include "runtime/random.hpp"
#include "tools/bench/harness/closed_loop.hpp"
#include "tools/bench/mqtt/mqtt_bench.hpp"
#include "tools/bench/mqtt/mqtt_load.hpp"

namespace bv::bench {
namespace {

constexpr double fleet_mebibyte = 1 << 20;

std::size_t fleet_publishers(const bench_options& options) {
  return std::clamp<std::size_t>(options.scale / 1000, 10, 1000);
}

double peak_resident_mib(int pid) {
  std::stringstream status;
  status << std::ifstream(fmt::format("/proc/{}/status", pid)).rdbuf();
  return number_after_label(status.str(), "VmHWM:") / 1024;
}

/// The devices connect, subscribe and disconnect, a thousand at a time.
result<void> create_sessions(std::uint16_t port, std::uint64_t first, std::uint64_t end) {
  for (; first < end; first += 1000) {
    const auto count = std::min<std::uint64_t>(1000, end - first);
    client_pool devices(port, mqtt_frame_size);
    for (auto device = first; device < first + count; ++device)
      BV_TRY(devices.connect(device_connect(device) + device_subscriptions(device)));
    std::uint64_t confirmed = 0, rejected = 0;
    BV_TRY(devices.run_until([&] { return rejected > 0 || confirmed == 2 * count; },
                             [&](std::size_t, bytes_view packet) {
                               if (type_of_packet(packet) == mqtt::packet_type::suback)
                                 ++(packet.back() == 1 ? confirmed : rejected);
                             }));
    if (rejected > 0) return check_failed("a subscription was rejected");
    for (std::size_t device = 0; device < count; ++device)
      mqtt::append_packet(devices.output(device), mqtt::packet_type::disconnect, {});
    BV_TRY(devices.run_until([] { return true; }, {}));
  }
  return {};
}

/// Sends `count` QoS 1 messages from 16 clients, each with `window` in flight.
result<void> publish_all(std::uint16_t port, std::uint64_t count, std::uint64_t window, bytes_view payload, bool retain,
                         const std::function<std::string(std::uint64_t)>& topic_of) {
  client_pool clients(port, mqtt_frame_size);
  const auto client_count = std::min<std::uint64_t>(16, (count + window - 1) / window);
  for (std::size_t client = 0; client < client_count; ++client)
    BV_TRY(clients.connect(mqtt::encode_connect({.client_id = fmt::format("sender-{}", client)})));
  std::uint64_t sent = 0, acknowledged = 0, rejected = 0;
  const auto on_packet = [&](std::size_t client, bytes_view packet) {
    const bool is_puback = type_of_packet(packet) == mqtt::packet_type::puback;
    if (is_puback) ++(packet.size() == 4 ? acknowledged : rejected);
    for (auto free = is_puback ? 1 : window; free > 0 && sent < count; --free, ++sent)
      mqtt::append_publish(
          clients.output(client),
          {{topic_of(sent), payload, {}, 1, retain}, static_cast<std::uint16_t>(sent % UINT16_MAX + 1)},
          mqtt::version::v5);
  };
  BV_TRY(clients.run_until([&] { return rejected > 0 || acknowledged == count; }, on_packet));
  if (rejected > 0) return check_failed("a message was rejected");
  return {};
}

/// Connects with `first`, and acknowledges messages until `count` have arrived.
result<void> receive_all(std::uint16_t port, bytes_view first, std::uint64_t count) {
  client_pool client(port, mqtt_frame_size);
  BV_TRY(client.connect(first));
  bytes scratch;
  return client.run_until(
      [&] { return count == 0; },
      [&](std::size_t, bytes_view packet) {
        if (type_of_packet(packet) != mqtt::packet_type::publish) return;
        auto protocol = mqtt::version::v5;
        const auto received = std::get<mqtt::publish_packet>(mqtt::decode(packet, protocol, scratch).value());
        mqtt::append_ack(client.output(0), {mqtt::packet_type::puback, received.packet_id}, protocol);
        count -= count > 0 ? 1 : 0;
      });
}

/// Waits until the node has finished what the last load has left, such as parking sessions and compacting.
void await_idle(int pid, double seconds_max) {
  constexpr double look_s = 0.5, idle_share = 0.1;
  const auto deadline = wall_seconds() + seconds_max;
  for (double before = -1; wall_seconds() < deadline;) {
    const auto now = cpu_seconds_of(pid);
    if (now - std::exchange(before, now) < idle_share * look_s) return;
    let_pass(std::chrono::duration<double>(look_s));
  }
}

result<bench_result> measure_fleet(const bench_options& options, std::string name, std::uint8_t qos,
                                   bool is_persistent) {
  return measure_delivery(options, std::move(name),
                          {qos, fleet_publishers(options), 1, is_persistent, fleet_partitions});
}

}  // namespace

result<bench_result> run_fleet_qos0(const bench_options& options) {
  return measure_fleet(options, "fleet-qos0", 0, false);
}
result<bench_result> run_fleet_qos1(const bench_options& options) {
  return measure_fleet(options, "fleet-qos1", 1, false);
}
result<bench_result> run_fleet_persistent(const bench_options& options) {
  return measure_fleet(options, "fleet-persistent", 1, true);
}

result<bench_result> run_fleet_sessions(const bench_options& options) {
  BV_ASSIGN(auto node, start_mqtt_node(options, fleet_partitions));
  const auto port = node.port.number();
  const auto pid = node.nodes[0].pid();
  runtime::random_source random(options.seed);
  curve readings{"a reading to a subscriber", "us of CPU", "stored sessions", {}};
  curve commands{"a command to a stored session", "us of CPU", "stored sessions", {}};
  curve memory{"peak resident memory", "MiB", "stored sessions", {}};
  std::uint64_t created = 0;
  for (const auto sessions :
       {std::max<std::uint64_t>(2, options.scale / 10), std::max<std::uint64_t>(20, options.scale)}) {
    BV_TRY(create_sessions(port, std::exchange(created, sessions), sessions));
    let_pass(std::chrono::duration<double>(1.1 * options.seconds));  // by default, until the last ones are parked
    await_idle(pid, 6 * options.seconds);
    const auto count = std::max<std::uint64_t>(100, options.scale / 10);
    const auto cpu_before = cpu_seconds_of(pid);
    BV_TRY(publish_all(port, count, 64, R"({"reboot":true})", false,
                       [&](auto) { return device_topic(1 + random.below(sessions - 1), "commands/run"); }));
    await_idle(pid, options.seconds);
    commands.points.emplace_back(sessions, (cpu_seconds_of(pid) - cpu_before) * 1e6 / static_cast<double>(count));
    delivery_load load(port, {.publishers = fleet_publishers(options)});
    BV_TRY(load.run(options.seconds / 2, pid));
    readings.points.emplace_back(sessions, load.cpu_us_per_message);
    memory.points.emplace_back(sessions, peak_resident_mib(pid));
  }
  BV_TRY(publish_all(port, 1, 1, "on", false, [](auto) { return device_topic(0, "commands/run"); }));
  BV_TRY(receive_all(port, device_connect(0), 1));
  const auto growth = [](const curve& cost) {
    return cost.points.back().second / std::max(cost.points.front().second, 1e-9);
  };
  bench_result report{
      .name = "fleet-sessions",
      .value = peak_resident_mib(pid),
      .unit = "MiB at most",
      .in_flight = created,
      .durability = "fsync",
      .seed = options.seed,
      .checks = {"each subscription was confirmed, and the first device got a message when it resumed",
                 fmt::format(
                     "with ten times the sessions, a reading took {:.2f} times the CPU, and a command {:.2f} times",
                     growth(readings), growth(commands))},
      .curves = {memory, readings, commands}};
  BV_TRY(node.nodes.stop(broker_ready_within));
  return report;
}

result<bench_result> run_fleet_retained(const bench_options& options) {
  BV_ASSIGN(auto node, start_mqtt_node(options, fleet_partitions));
  const auto began = wall_seconds();
  BV_TRY(publish_all(node.port.number(), options.scale, 64, bytes(200, 'c'), true,
                     [](std::uint64_t device) { return device_topic(device, "config"); }));
  const auto stored = wall_seconds();
  BV_TRY(receive_all(node.port.number(),
                     mqtt::encode_connect({.client_id = "reader"}) + mqtt::encode_subscribe(1, "devices/+/config", 1),
                     options.scale));
  const auto count = static_cast<double>(options.scale);
  bench_result report{
      .name = "fleet-retained",
      .value = count / (wall_seconds() - stored),
      .unit = "messages/s",
      .in_flight = options.scale,
      .durability = "fsync",
      .seed = options.seed,
      .checks = {fmt::format("all arrived; they were retained at {:.0f} a second, and the node had at most {:.0f} MiB",
                             count / (stored - began), peak_resident_mib(node.nodes[0].pid()))}};
  BV_TRY(node.nodes.stop(broker_ready_within));
  return report;
}

result<bench_result> run_fleet_offline(const bench_options& options) {
  constexpr std::uint64_t rounds = 3, message_bytes = 10'000;
  BV_ASSIGN(auto node, start_mqtt_node(options));  // one partition, so all traffic passes the device's
  const auto port = node.port.number();
  BV_TRY(create_sessions(port, 0, 1));
  const auto count = std::max<std::uint64_t>(1, options.scale / 10);
  for (std::uint64_t round = 0; round < rounds; ++round) {
    BV_TRY(publish_all(port, 1, 1, "run", false, [](auto) { return device_topic(0, "commands/run"); }));
    BV_TRY(publish_all(port, count, 4, bytes(message_bytes, 'x'), false,
                       [](std::uint64_t number) { return device_topic(1 + number % 1000, "readings"); }));
  }
  node.nodes[0].kill();
  BV_TRY(node.nodes.start(broker_ready_within));
  BV_TRY(receive_all(port, device_connect(0), rounds));
  BV_TRY(node.nodes.stop(broker_ready_within));
  return bench_result{.name = "fleet-offline",
                      .value = static_cast<double>(rounds * count * message_bytes) / fleet_mebibyte,
                      .unit = "MiB of other messages",
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"after a kill -9, the device resumed its session and got its three commands"}};
}

}  // namespace bv::bench
