// What shoppers cost the busiest node, by the number of nodes and by the number of shards.
#include <algorithm>
#include <memory>

#include "tools/bench/disk/varied_shop.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/scale/scale_bench.hpp"
#include "tools/bench/scale/scale_comparison.hpp"

namespace bv::bench {
namespace {

scale_workload shopper_workload(std::uint64_t seed) {
  static constexpr std::size_t clients_per_node = 8;
  const auto prepare = [seed](scale_cluster& cluster) -> result<paced_load> {
    const auto shop = std::make_shared<varied_shop>(cluster.ports(), seed);
    const auto clients = static_cast<std::uint32_t>(clients_per_node * cluster.nodes().size());
    BV_TRY(shop->stock());
    return paced_load([shop, clients](std::uint64_t count, double per_second) -> result<void> {
      BV_TRY(shop->serve(count, clients, per_second));
      return shop->await_readers();
    });
  };
  return {.name = "scale-shoppers",
          .operation = "shopper",
          .per_second = 50,
          .tables = varied_shop::tables,
          .prepare = prepare,
          .check = "every order was paid, and every read model has caught up"};
}

struct shard_costs {
  double start_seconds = 0, idle_percent = 0, resident_mib = 0;
  busiest_node shopper;
};

result<shard_costs> measure_shards(const bench_options& options, std::size_t nodes, std::uint16_t shards) {
  constexpr double settle_seconds = 5;
  BV_ASSIGN(auto trial, scale_trial::start(shopper_workload(options.seed), options, nodes, shards));
  shard_costs costs{.start_seconds = trial.cluster().start_seconds(), .shopper = {}};
  let_pass(std::chrono::duration<double>(std::min(settle_seconds, options.seconds)));
  std::vector<node_usage> idle;
  const auto wait = [&]() -> result<void> {
    let_pass(std::chrono::duration<double>(options.seconds));
    return {};
  };
  BV_TRY(trial.cluster().measure(wait, idle));
  for (std::size_t i = 0; i < nodes; ++i) {
    costs.idle_percent = std::max(costs.idle_percent, 100 * idle[i].cpu_seconds / options.seconds);
    costs.resident_mib = std::max(costs.resident_mib, resident_bytes(trial.cluster().nodes()[i].pid()) / (1 << 20));
  }
  BV_TRY(trial.run_turn());
  BV_ASSIGN(costs.shopper, trial.finish());
  return costs;
}

}  // namespace

result<bench_result> run_scale_shoppers(const bench_options& options) {
  return compare_sizes(shopper_workload(options.seed), options);
}

result<bench_result> run_scale_shards(const bench_options& options) {
  const std::size_t nodes = options.nodes.empty() ? scale_cluster::replicas : options.nodes.front();
  bench_result report{.name = "scale-shards",
                      .unit = "us CPU/shopper",
                      .reference = "the same with the first shard count",
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {shopper_workload(options.seed).check}};
  const auto add = [&](const std::string& name, const std::string& unit, std::uint16_t shards, double value) {
    auto found = std::ranges::find(report.curves, name, &curve::of);
    if (found == report.curves.end()) found = report.curves.insert(found, curve{name, unit, "shards", {}});
    found->points.emplace_back(shards, value);
  };
  for (const auto shards : options.shards.empty() ? std::vector<std::uint16_t>{16, 64, 256} : options.shards) {
    BV_ASSIGN(const auto costs, measure_shards(options, nodes, shards));
    add("CPU", "us/shopper", shards, costs.shopper.cpu_us);
    add("disk", "bytes/shopper", shards, costs.shopper.disk_bytes);
    add("fsyncs", "fsyncs/shopper", shards, costs.shopper.fsyncs);
    add("batch size", "records", shards, costs.shopper.records_per_batch);
    if (runs_under_probe()) add("allocations", "calls/shopper", shards, costs.shopper.allocations);
    add("idle CPU", "% of a core", shards, costs.idle_percent);
    add("idle memory", "MiB", shards, costs.resident_mib);
    add("restart", "s", shards, costs.start_seconds);
  }
  report.value = report.curves.front().points.back().second;
  report.reference_value = report.curves.front().points.front().second;
  report.ratio = report.value / *report.reference_value;
  return report;
}

}  // namespace bv::bench
