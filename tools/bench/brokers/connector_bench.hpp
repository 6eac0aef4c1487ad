#pragma once

#include <cstdint>
#include <string>

#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

/// A running broker with an empty topic or queue.
class bench_broker {
 public:
  virtual ~bench_broker() = default;
  /// The tables that declare the connector `PROTOCOL.bench`, with `events = ["cart"]`.
  [[nodiscard]] virtual std::string node_config() const = 0;
  /// How many messages it has received so far. Called every few milliseconds, also during produce().
  virtual result<std::uint64_t> message_count() = 0;
  /// Reads messages that the connector has sent, checks their order, and keeps them for produce().
  virtual result<void> read_sample() = 0;
  /// Removes earlier messages if they would affect the next measurement.
  virtual result<void> prepare_measurement() { return {}; }
  /// The baseline: sends `count` messages of the sample with the connector's library and settings, and waits for their
  /// confirmation. Runs on a thread of its own.
  virtual result<void> produce(std::uint64_t count) = 0;
};

/// Sends an action, such as "pause", to the connector `PROTOCOL.bench`. Retries, because the node declares its
/// connectors and ends their replays in the background.
result<void> control_connector(bench_nodes& world, const std::string& protocol, const std::string& action,
                               const std::string& body = "{}");

/// Fills a node's log and delivers it once. Each round then replays the log and runs the baseline, and measures the
/// rates at which the broker receives them. Reports the round with the median ratio. `protocol` is also the name of the
/// benchmark.
result<bench_result> run_connector_bench(const bench_options& options, const std::string& protocol,
                                         const std::string& reference, bench_broker& broker, unsigned round_count);

}  // namespace bv::bench
