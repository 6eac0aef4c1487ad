#include "tools/bench/brokers/connector_bench.hpp"

#include <future>

#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {
namespace {

constexpr double broker_patience_s = 30;
constexpr std::chrono::milliseconds broker_poll_interval{5};

/// Retries, because the node declares its connectors in the background.
result<void> control_connector(bench_nodes& world, const std::string& protocol, const std::string& action) {
  const auto request = http_request("POST /api/bv/connectors/" + protocol + ".bench/" + action, "bench", "{}");
  for (const auto deadline = wall_seconds() + broker_patience_s;; let_pass(between_looks))
    if (auto sent = ask_once(world.ports().front(), request); sent || wall_seconds() > deadline) return sent;
}

/// Messages per second while the broker's count rises from `first` to `last`. The time starts at the last poll before
/// the first message, so it does not include connecting.
result<double> arrival_rate(bench_broker& broker, std::uint64_t first, std::uint64_t last) {
  auto began = wall_seconds(), progressed = began;
  for (auto previous = first;; let_pass(broker_poll_interval)) {
    const auto polled = wall_seconds();
    BV_ASSIGN(const auto count, broker.message_count());
    if (count >= last) return static_cast<double>(last - first) / (wall_seconds() - began);
    if (count == first) began = polled;
    if (count > previous) progressed = polled;
    if (polled > progressed + broker_patience_s)
      return check_failed(std::to_string(count - first) + " of " + std::to_string(last - first) + " messages arrived");
    previous = count;
  }
}

}  // namespace

result<bench_result> run_connector_bench(const bench_options& options, const std::string& protocol,
                                         const std::string& reference, bench_broker& broker) {
  BV_ASSIGN(const auto world, bench_nodes::start(options.folder + "/node", 1, 16, {}, broker.node_config()));
  BV_TRY(control_connector(*world, protocol, "pause"));
  BV_TRY(world->events_at_rest());
  BV_ASSIGN(const auto filled,
            run_http_load(world->ports(), 64, options.seconds, [&](std::uint32_t connection, std::uint64_t count) {
              return cart_request(world->skus(), connection, count);
            }));
  if (filled.failed > 0) return check_failed("a command did not return 2xx");
  const auto events = filled.accepted;
  BV_TRY(world->events_at_rest());
  BV_ASSIGN(const auto while_paused, broker.message_count());
  if (while_paused > 0) return check_failed("the connector sent events while it was paused");

  BV_ASSIGN(const auto cpu_before, world->cpu_seconds());
  BV_TRY(control_connector(*world, protocol, "resume"));
  BV_ASSIGN(const auto rate, arrival_rate(broker, 0, events));
  BV_ASSIGN(const auto cpu_after, world->cpu_seconds());
  BV_TRY(world->stop());
  BV_ASSIGN(const auto received, broker.message_count());
  if (received != events) return check_failed("the broker has more messages than the log has events");
  BV_TRY(broker.read_sample());

  BV_ASSIGN(const auto before_baseline, broker.message_count());
  auto baseline = std::async(std::launch::async, [&] { return broker.produce(events); });
  const auto baseline_rate = arrival_rate(broker, before_baseline, before_baseline + events);
  BV_TRY(baseline.get());
  BV_TRY(baseline_rate);
  return bench_result{
      .name = protocol,
      .value = rate,
      .unit = "events/s",
      .reference = reference,
      .reference_value = *baseline_rate,
      .ratio = rate / *baseline_rate,
      .cpu_us_per_op = (cpu_after[0] - cpu_before[0]) * 1e6 / static_cast<double>(events),
      .durability = "fsync",
      .seed = options.seed,
      .checks = {"the broker has one message for each event", "the events of each cart are in order in a sample"}};
}

}  // namespace bv::bench
