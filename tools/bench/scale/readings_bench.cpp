// What telemetry costs the busiest node, by the number of nodes.
#include <limits>
#include <memory>

#include "actors/devices/telemetry/contracts/batch.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/scale/scale_bench.hpp"
#include "tools/bench/scale/scale_comparison.hpp"
#include "tools/bench/telemetry/sensor_fleet.hpp"

namespace bv::bench {
namespace {

/// One gateway sends to all nodes in turn. A request has one reading, of five points, from each of its devices.
class gateway_load {
 public:
  static constexpr std::size_t device_count = 1000;

  gateway_load(scale_cluster& cluster, std::uint64_t seed) : cluster_(cluster), fleet_("sensor-", device_count, seed) {}

  result<void> send(std::uint64_t count, double per_second) {
    auto form = retrying_http();
    form.rounds_per_second = per_second;
    form.rounds_max = count;
    const auto last = sent_ + count;
    const auto next = [&](std::uint32_t, std::uint64_t) -> std::string {
      if (sent_ == last) return "";
      std::string lines;
      fleet_.read(first_ms_ + static_cast<std::int64_t>(sent_++) * 1000, lines);
      return influx_request(lines);
    };
    const auto ports = cluster_.ports();
    BV_ASSIGN(const auto outcome, run_http_load(ports, static_cast<std::uint32_t>(ports.size()),
                                                std::numeric_limits<double>::infinity(), next, form));
    BV_TRY(check_responses(outcome));
    for (std::size_t node = 0; node < ports.size(); ++node)
      BV_TRY(check_point_count(cluster_.nodes()[node].address(), fleet_.devices()[node], sent_));
    return {};
  }

 private:
  scale_cluster& cluster_;
  sensor_fleet fleet_;
  const std::int64_t first_ms_ = telemetry::floor_to(wall_ms() - 2 * telemetry::day_ms, telemetry::day_ms);
  std::uint64_t sent_ = 0;
};

}  // namespace

result<bench_result> run_scale_telemetry(const bench_options& options) {
  constexpr double warm_up_requests_per_second = 30;  // of a turn
  const auto prepare = [&](scale_cluster& cluster) -> result<paced_load> {
    const auto load = std::make_shared<gateway_load>(cluster, options.seed);
    // This creates the series, and makes the shards' sizes show how many partitions they have.
    BV_TRY(load->send(1 + static_cast<std::uint64_t>(warm_up_requests_per_second * options.seconds), 0));
    BV_TRY(cluster.balance_sizes());
    return paced_load([load](std::uint64_t count, double per_second) { return load->send(count, per_second); });
  };
  return compare_sizes({.name = "scale-telemetry",
                        .operation = "request",
                        .per_second = 10,
                        .tables = {},
                        .prepare = prepare,
                        .check = "each node counts every point of one series"},
                       options);
}

}  // namespace bv::bench
