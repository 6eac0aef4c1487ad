#include "tools/bench/brokers/connector_bench.hpp"

#include <algorithm>
#include <future>

#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {
namespace {

constexpr double broker_patience_s = 30;
constexpr std::chrono::milliseconds broker_poll_interval{5};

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

/// Measures deliveries of `count` messages each, and checks that the broker receives no others.
class delivery_meter {
 public:
  delivery_meter(bench_broker& broker, std::uint64_t count) : broker_(broker), count_(count) {}

  /// The arrival rate of the messages that `send` causes.
  result<double> rate_of(const std::function<result<void>()>& send) {
    BV_TRY(check_count());
    BV_TRY(broker_.prepare_measurement());
    BV_ASSIGN(const auto before, broker_.message_count());
    expected_ = before + count_;
    auto sending = std::async(std::launch::async, send);
    auto rate = arrival_rate(broker_, before, expected_);
    BV_TRY(sending.get());
    return rate;
  }

  /// Reading takes messages out of a queue, so the count starts again.
  result<void> read_sample() {
    BV_TRY(check_count());
    BV_TRY(broker_.read_sample());
    BV_ASSIGN(expected_, broker_.message_count());
    return {};
  }

  result<void> check_count() {
    BV_ASSIGN(const auto received, broker_.message_count());
    if (received == expected_) return {};
    return check_failed("the broker has " + std::to_string(received) + " messages instead of " +
                        std::to_string(expected_));
  }

 private:
  bench_broker& broker_;
  std::uint64_t count_, expected_ = 0;
};

struct round_rates {
  double connector = 0, baseline = 0;
  [[nodiscard]] double ratio() const { return connector / baseline; }
};

}  // namespace

result<void> control_connector(bench_nodes& world, const std::string& protocol, const std::string& action,
                               const std::string& body) {
  const auto request = http_request("POST /api/bv/connectors/" + protocol + ".bench/" + action, "bench", body);
  for (const auto deadline = wall_seconds() + broker_patience_s;; let_pass(between_looks))
    if (auto sent = ask_once(world.ports().front(), request); sent || wall_seconds() > deadline) return sent;
}

result<bench_result> run_connector_bench(const bench_options& options, const std::string& protocol,
                                         const std::string& reference, bench_broker& broker, unsigned round_count) {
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
  delivery_meter meter(broker, events);

  // The first delivery is not measured: it would pay for all the memory that the broker allocates.
  BV_TRY(meter.rate_of([&] { return control_connector(*world, protocol, "resume"); }));
  BV_TRY(meter.read_sample());

  const auto replay = [&] { return control_connector(*world, protocol, "replay", R"({"fromBeginning":true})"); };
  std::vector<round_rates> rounds(round_count);
  BV_ASSIGN(const auto cpu_before, world->cpu_seconds());
  for (auto& round : rounds) {
    BV_ASSIGN(round.baseline, meter.rate_of([&] { return broker.produce(events); }));
    BV_ASSIGN(round.connector, meter.rate_of(replay));
  }
  BV_ASSIGN(const auto cpu_after, world->cpu_seconds());
  BV_TRY(world->stop());
  BV_TRY(meter.check_count());

  std::ranges::sort(rounds, {}, &round_rates::ratio);
  const auto& median = rounds[rounds.size() / 2];
  return bench_result{
      .name = protocol,
      .value = median.connector,
      .unit = "events/s",
      .reference = reference,
      .reference_value = median.baseline,
      .ratio = median.ratio(),
      .cpu_us_per_op = (cpu_after[0] - cpu_before[0]) * 1e6 / static_cast<double>(round_count * events),
      .durability = "fsync",
      .seed = options.seed,
      .checks = {"the broker has one message for each event", "the events of each cart are in order in a sample"}};
}

}  // namespace bv::bench
