#include "tools/bench/scale/scale_comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/closed_loop.hpp"

namespace bv::bench {
namespace {

/// The entity index and the read models keep their changes in memory for up to a second.
constexpr double delayed_work_seconds = 1.25;
constexpr double steady_pace_min = 0.9;

struct size_comparison {
  busiest_node reference, measured;
  double pace = 1;
};

result<size_comparison> compare_with_three(const scale_workload& workload, const bench_options& options,
                                           std::size_t nodes, std::uint16_t shards) {
  BV_ASSIGN(auto three, scale_trial::start(workload, options, scale_cluster::replicas, shards));
  BV_ASSIGN(auto larger, scale_trial::start(workload, options, nodes, shards));
  // In turns, so that a change of the machine's speed affects both.
  for (auto* const trial : {&three, &larger, &larger, &three}) BV_TRY(trial->run_turn());
  size_comparison compared{{}, {}, std::min(three.pace(), larger.pace())};
  BV_ASSIGN(compared.reference, three.finish());
  BV_ASSIGN(compared.measured, larger.finish());
  return compared;
}

}  // namespace

result<scale_trial> scale_trial::start(const scale_workload& workload, const bench_options& options, std::size_t nodes,
                                       std::uint16_t shards) {
  scale_trial trial;
  trial.per_second_ = options.rate > 0 ? options.rate : workload.per_second;
  trial.seconds_ = options.seconds;
  BV_ASSIGN(trial.cluster_, scale_cluster::start(fmt::format("{}/{}-nodes-{}-shards", options.folder, nodes, shards),
                                                 nodes, shards, workload.tables));
  BV_ASSIGN(trial.load_, workload.prepare(*trial.cluster_));
  BV_ASSIGN(trial.empty_bytes_, trial.cluster_->stop_and_compact());
  BV_TRY(trial.cluster_->restart());
  return trial;
}

result<void> scale_trial::run_turn() {
  const auto count = static_cast<std::uint64_t>(std::ceil(per_second_ * seconds_));
  operations_ += count;
  const auto turn = [&]() -> result<void> {
    const auto began = wall_seconds();
    BV_TRY(load_(count, per_second_));
    pace_ = std::min(pace_, seconds_ / (wall_seconds() - began));
    let_pass(std::chrono::duration<double>(std::min(seconds_, delayed_work_seconds)));
    return {};
  };
  return cluster_->measure(turn, usage_);
}

result<busiest_node> scale_trial::finish() {
  BV_ASSIGN(const auto sizes, cluster_->stop_and_compact());
  const auto count = static_cast<double>(operations_);
  busiest_node busiest;
  node_usage total;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    busiest.disk_bytes = std::max(busiest.disk_bytes, (sizes[i] - empty_bytes_[i]) / count);
    busiest.cpu_us = std::max(busiest.cpu_us, usage_[i].cpu_seconds * 1e6 / count);
    busiest.allocations = std::max(busiest.allocations, usage_[i].allocations / count);
    busiest.fsyncs = std::max(busiest.fsyncs, usage_[i].fsyncs / count);
    total.add({}, usage_[i]);
  }
  busiest.records_per_batch = total.records / std::max(total.batches, 1.0);
  return busiest;
}

result<bench_result> compare_sizes(const scale_workload& workload, const bench_options& options) {
  struct figure {
    std::string name, unit;
    double busiest_node::*field;
  };
  const auto per_operation = "/" + workload.operation;
  std::vector<figure> figures{{"disk", "bytes" + per_operation, &busiest_node::disk_bytes},
                              {"CPU", "us" + per_operation, &busiest_node::cpu_us},
                              {"fsyncs", "fsyncs" + per_operation, &busiest_node::fsyncs},
                              {"batch size", "records", &busiest_node::records_per_batch}};
  if (runs_under_probe()) figures.push_back({"allocations", "calls" + per_operation, &busiest_node::allocations});

  bench_result report{.name = workload.name,
                      .unit = figures.front().unit,
                      .reference = "the busiest of three nodes",
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {workload.check, "all nodes ended with exit code 0"}};
  report.curves.reserve(2 * figures.size());
  for (const auto& [name, unit, field] : figures) {
    report.curves.push_back({name, unit, "nodes", {}});
    report.curves.push_back({name, "times that of three nodes", "nodes", {}});
  }
  for (const auto nodes : options.nodes.empty() ? std::vector<std::uint16_t>{5, 7} : options.nodes) {
    auto own = options;
    own.folder += fmt::format("/{}", report.curves.front().points.size());
    // By default, a number that both sizes can divide evenly.
    const auto shards = options.shards.empty() ? scale_cluster::replicas * nodes : options.shards.front();
    BV_ASSIGN(const auto compared, compare_with_three(workload, own, nodes, static_cast<std::uint16_t>(shards)));
    for (std::size_t i = 0; i < figures.size(); ++i) {
      const auto value = compared.measured.*figures[i].field;
      report.curves[2 * i].points.emplace_back(nodes, value);
      report.curves[2 * i + 1].points.emplace_back(nodes, value / compared.reference.*figures[i].field);
    }
    report.value = compared.measured.disk_bytes;
    report.reference_value = compared.reference.disk_bytes;
    report.ratio = report.value / compared.reference.disk_bytes;
    report.cpu_us_per_op = compared.measured.cpu_us;
    if (compared.pace < steady_pace_min)
      report.checks.push_back(
          fmt::format("BELOW the rate: a turn beside {} nodes reached {:.0f}% of it", nodes, 100 * compared.pace));
  }
  return report;
}

}  // namespace bv::bench
