// A busy node seals a series every few hundred points. Here retention seals within seconds, and each hour of readings is
// written after the previous one was sealed, which gives blocks of 360 points. The figure is the size of the log and the
// derived store together, after the batches were dropped and both were compacted.
#include <boost/json/parse.hpp>

#include "actors/devices/telemetry/contracts/batch.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/closed_loop.hpp"
#include "tools/bench/telemetry/compaction.hpp"
#include "tools/bench/telemetry/sensor_fleet.hpp"
#include "tools/bench/telemetry/telemetry_bench.hpp"

namespace bv::bench {
namespace {

/// Whether every partition is sealed, and with `dropped` also whether its newest batch has left the log.
result<bool> all_sealed(const http_client::address& node, bool dropped) {
  for (unsigned partition = 0; partition < telemetry::partition_count; ++partition) {
    const auto path = "/api/actors/bv_telemetry/" + std::to_string(partition);
    BV_ASSIGN(const auto state, http_client::get(node, path));
    if (state.status == 404) continue;
    if (state.status != 200 || boost::json::parse(state.body).at("openPoints") != 0) return false;
    if (!dropped) continue;
    BV_ASSIGN(const auto events,
              http_client::get(node, path + "/events?after=" + std::to_string(state.version().value_or(4) - 4)));
    if (events.status == 200 && events.body.find(".appended.") != std::string::npos) return false;
  }
  return true;
}

result<void> wait_until_sealed(const http_client::address& node, bool dropped) {
  constexpr double seconds_max = 120;
  for (const auto began = wall_seconds(); wall_seconds() < began + seconds_max; let_pass(4 * between_looks)) {
    BV_ASSIGN(const bool sealed, all_sealed(node, dropped));
    if (sealed) return {};
  }
  return check_failed("retention did not seal and drop the batches");
}

/// Per point.
result<stored_size> measure_storage(const bench_options& options, std::size_t device_count, std::int64_t interval_ms) {
  using telemetry::hour_ms;
  constexpr std::chrono::minutes patience{2};
  const auto hours = std::max<std::int64_t>(1, static_cast<std::int64_t>(options.seconds));
  BV_ASSIGN(auto nodes, processes::process_cluster::make(
                            {.folder = options.folder + "/every-" + std::to_string(interval_ms),
                             .names = {"a"},
                             .replicas = 1,
                             .log_level = "warning",
                             .variables = {{"BV_TELEMETRY_KEEP_BATCHES", "2s"}, {"BV_RETENTION_WAY_BACK", "1s"}}}));
  BV_TRY(nodes.start(patience));
  sensor_fleet fleet("sensor-", device_count, options.seed);
  const auto first_ms = wall_ms() - hours * hour_ms;
  for (std::int64_t hour = 0; hour < hours; ++hour) {
    BV_TRY(fleet.backfill(nodes[0].address(), first_ms + hour * hour_ms, first_ms + (hour + 1) * hour_ms, interval_ms));
    BV_TRY(wait_until_sealed(nodes[0].address(), hour + 1 == hours));
  }
  const auto points_each = static_cast<std::uint64_t>(hours * hour_ms / interval_ms);
  BV_TRY(check_point_count(nodes[0].address(), "sensor-0", points_each));
  BV_TRY(nodes.stop(patience));
  BV_ASSIGN(const auto size, compact_data_dir(nodes[0].data_dir()));
  const auto points = static_cast<double>(points_each * device_count * sensor_fleet::series_per_device);
  return stored_size{size.log_bytes / points, size.derived_bytes / points};
}

}  // namespace

result<bench_result> run_telemetry_storage(const bench_options& options) {
  const auto device_count = static_cast<std::size_t>(std::max<std::uint64_t>(1, options.scale / 2000));
  BV_ASSIGN(const auto size, measure_storage(options, device_count, 10 * telemetry::second_ms));
  return bench_result{.name = "telemetry-storage",
                      .value = size.log_bytes + size.derived_bytes,
                      .unit = "bytes/point",
                      .reference = "the log alone, which is what a backup holds",
                      .reference_value = size.log_bytes,
                      .ratio = (size.log_bytes + size.derived_bytes) / size.log_bytes,
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"the roll-ups of a series count all its points", "the batches have left the log"}};
}

}  // namespace bv::bench
