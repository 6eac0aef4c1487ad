#include "tools/bench/telemetry/telemetry_bench.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>

#include "actors/devices/telemetry/contracts/batch.hpp"
#include "runtime/upgrading.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/telemetry/sensor_fleet.hpp"

namespace bv::bench {
namespace {

using telemetry::day_ms;

constexpr std::uint32_t ingest_connections = 6;
constexpr std::size_t devices_per_batch = 1000, points_per_batch = devices_per_batch * sensor_fleet::series_per_device;

std::string fleet_prefix(std::size_t connection) { return "site" + std::to_string(connection) + "-"; }

struct ingest_load {
  loop_outcome outcome;
  std::vector<std::uint64_t> batches;  ///< by connection
};

/// Each connection is a gateway with its own devices, and each request has one reading of all of them.
result<ingest_load> run_ingest_load(const std::vector<std::uint16_t>& ports, const bench_options& options) {
  ingest_load load{{}, std::vector<std::uint64_t>(ingest_connections)};
  std::vector<sensor_fleet> fleets;
  fleets.reserve(ingest_connections);
  for (std::size_t i = 0; i < ingest_connections; ++i)
    fleets.emplace_back(fleet_prefix(i), devices_per_batch, options.seed);
  const auto first_ms = telemetry::floor_to(wall_ms() - 2 * day_ms, day_ms);
  std::string lines;
  BV_ASSIGN(load.outcome,
            run_http_load(ports, ingest_connections, options.seconds, [&](std::uint32_t connection, std::uint64_t) {
              lines.clear();
              fleets[connection].read(first_ms + static_cast<std::int64_t>(load.batches[connection]++) * 1000, lines);
              return influx_request(lines);
            }));
  if (load.outcome.failed > 0) return check_failed("a batch did not return 2xx");
  return load;
}

/// A new cluster raises its feature level a moment after it is ready, and rejects telemetry until then.
result<void> wait_for_feature_level(bench_nodes& world) {
  constexpr double seconds_max = 60;
  const auto began = wall_seconds();
  for (std::size_t node = 0; node < world.nodes().size(); let_pass(between_looks)) {
    BV_ASSIGN(const auto status, http_client::get(world.nodes()[node].address(), "/api/cluster"));
    if (status.status == 200 &&
        boost::json::parse(status.body).at("featureLevel").to_number<std::uint32_t>() >= runtime::level_after_0_2)
      ++node;
    if (wall_seconds() > began + seconds_max) return check_failed("the cluster did not raise its feature level");
  }
  return {};
}

/// The time ends when a query on each node has seen the last point.
result<bench_result> measure_ingestion(std::string name, std::size_t node_count, const bench_options& options) {
  BV_ASSIGN(const auto world, bench_nodes::start(options.folder + "/" + name, node_count, cluster_shards));
  if (node_count > 1) BV_TRY(wait_for_feature_level(*world));
  BV_ASSIGN(const auto cpu_before, world->cpu_seconds());
  const auto began = wall_seconds();
  BV_ASSIGN(const auto load, run_ingest_load(world->ports(), options));
  for (std::size_t node = 0; node < node_count; ++node)
    for (std::size_t i = 0; i < ingest_connections; ++i)
      BV_TRY(check_point_count(world->nodes()[node].address(), fleet_prefix(i) + std::to_string(i), load.batches[i]));
  const auto seconds = wall_seconds() - began;
  BV_ASSIGN(const auto cpu_after, world->cpu_seconds());
  BV_TRY(world->stop());
  const auto points = static_cast<double>(load.outcome.accepted * points_per_batch);
  double node_seconds = 0;
  for (std::size_t node = 0; node < node_count; ++node) node_seconds += cpu_after[node] - cpu_before[node];
  return bench_result{.name = std::move(name),
                      .value = points / seconds,
                      .unit = "points/s",
                      .p50_ms = load.outcome.p50_ms,
                      .p99_ms = load.outcome.p99_ms,
                      .cpu_us_per_op = node_seconds * 1e6 / points,
                      .in_flight = ingest_connections,
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"no point was rejected", "each node counts every point of one series per connection"}};
}

/// Empty if the program is not installed.
result<std::optional<double>> victoria_metrics_rate(const bench_options& options) {
  constexpr double start_seconds_max = 60;
  if (!processes::run_program({.program = "victoria-metrics", .arguments = {"-version"}})) return std::nullopt;
  const auto port = processes::reserved_port::take();
  if (!port) return failure(port.error());
  const http_client::address address{"127.0.0.1", std::to_string(port->number())};
  BV_ASSIGN(const auto peer,
            processes::child_process::start({.program = "victoria-metrics",
                                             .arguments = {"-httpListenAddr=127.0.0.1:" + address.port,
                                                           "-storageDataPath=" + options.folder + "/victoria"},
                                             .log_file = options.folder + "/victoria.log"}));
  for (const auto began = wall_seconds(); !http_client::get(address, "/health"); let_pass(between_looks))
    if (wall_seconds() > began + start_seconds_max) return check_failed("victoria-metrics did not start");
  BV_ASSIGN(const auto load, run_ingest_load({port->number()}, options));
  return load.outcome.per_second() * points_per_batch;
}

/// The latencies of a 30-day chart with hourly buckets, over the given devices in turn.
result<loop_outcome> chart_latencies(std::uint16_t port, std::size_t device_count, std::int64_t until_ms,
                                     double seconds) {
  BV_ASSIGN(auto outcome, run_http_load({port}, 1, seconds, [&](std::uint32_t, std::uint64_t count) {
              return http_request("GET " + chart_path("first-" + std::to_string(count % device_count),
                                                      until_ms - 30 * day_ms, until_ms, "1h"),
                                  "bench");
            }));
  if (outcome.failed > 0) return check_failed("a chart did not return 2xx");
  return outcome;
}

}  // namespace

result<bench_result> run_telemetry(const bench_options& options) {
  BV_ASSIGN(auto said, measure_ingestion("telemetry", 1, options));
  BV_ASSIGN(said.reference_value, victoria_metrics_rate(options));
  if (!said.reference_value) return said;
  said.reference = "VictoriaMetrics, which responds before its fsync";
  said.ratio = said.value / *said.reference_value;
  return said;
}

result<bench_result> run_telemetry_cluster(const bench_options& options) {
  return measure_ingestion("telemetry-cluster", cluster_size, options);
}

result<bench_result> run_telemetry_chart(const bench_options& options) {
  constexpr std::size_t device_count = 2;
  // A point every 10 s at the default scale.
  const auto interval_ms =
      std::clamp<std::int64_t>(10'000'000 / static_cast<std::int64_t>(options.scale), 1, 3600) * 1000;
  const auto until_ms = wall_ms(), from_ms = until_ms - 30 * day_ms;
  const auto points_each = static_cast<std::uint64_t>((until_ms - from_ms + interval_ms - 1) / interval_ms);
  BV_ASSIGN(const auto world, bench_nodes::start(options.folder + "/node", 1, cluster_shards));
  const auto node = world->nodes()[0].address();
  sensor_fleet queried("first-", device_count, options.seed);
  BV_TRY(queried.backfill(node, from_ms, until_ms, interval_ms));
  BV_TRY(check_point_count(node, "first-0", points_each));
  BV_ASSIGN(const auto few, chart_latencies(world->ports().front(), device_count, until_ms, options.seconds / 2));
  // A query reads only its device's partition, so the added series must be there.
  for (const auto& device : queried.devices()) {
    sensor_fleet added(device + "-more-", 9, options.seed, telemetry::partition_of(device));
    BV_TRY(added.backfill(node, from_ms, until_ms, interval_ms));
    BV_TRY(check_point_count(node, added.devices().front(), points_each));
  }
  BV_ASSIGN(const auto many, chart_latencies(world->ports().front(), device_count, until_ms, options.seconds / 2));
  BV_TRY(world->stop());
  return bench_result{.name = "telemetry-chart",
                      .value = many.p50_ms,
                      .unit = "ms",
                      .reference = "the same with a tenth of the series in its partition",
                      .reference_value = few.p50_ms,
                      .ratio = many.p50_ms / few.p50_ms,
                      .p50_ms = many.p50_ms,
                      .p99_ms = many.p99_ms,
                      .in_flight = 1,
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"the roll-ups of a series count its " + std::to_string(points_each) + " points"}};
}

}  // namespace bv::bench
