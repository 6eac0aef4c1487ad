// What a consistent query costs a cluster whose read models have nothing to do.
#include <algorithm>
#include <filesystem>
#include <limits>

#include "tools/bench/disk/disk_bench.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {
namespace {

result<void> send_empty_lists(std::uint16_t port, std::uint64_t count) {
  bool are_empty = true;
  auto form = plain_http();
  form.on_response = [&](std::uint32_t, std::string_view response, float) {
    are_empty = are_empty && response.find(R"("items":[])") != response.npos;
  };
  const auto next = [&](std::uint32_t, std::uint64_t number) {
    return number < count ? http_request("GET /api/orders", "visitor") : "";
  };
  BV_ASSIGN(const auto outcome, run_http_load({port}, 1, std::numeric_limits<double>::infinity(), next, form));
  BV_TRY(check_responses(outcome));
  if (!are_empty) return check_failed("a list of orders was not empty");
  return {};
}

/// Of all three nodes: allocations under the probe, and otherwise microseconds of CPU.
result<double> cost_of_list(const std::string& folder, std::uint16_t shards, std::uint64_t lists) {
  const auto probe_file = std::filesystem::absolute(folder + ".probe").string();
  make_probe_file(probe_file);
  BV_ASSIGN(const auto nodes, bench_nodes::start(folder, cluster_size, shards, {{"PROBE_FILE", probe_file}}));
  const auto cost_so_far = [&] {
    double cpu_us = 0;
    for (std::size_t i = 0; i < cluster_size; ++i) cpu_us += cpu_seconds_of(nodes->nodes()[i].pid()) * 1e6;
    return runs_under_probe() ? allocations_in(probe_file) : cpu_us;
  };
  BV_TRY(nodes->leaders());
  BV_TRY(nodes->events_at_rest());
  const auto port = nodes->ports().front();
  BV_TRY(send_empty_lists(port, lists / 10));

  const auto before = cost_so_far(), began = wall_seconds();
  BV_TRY(send_empty_lists(port, lists));
  const auto after = cost_so_far();
  let_pass(std::chrono::duration<double>(wall_seconds() - began));
  const auto idle_cost = cost_so_far() - after;
  BV_TRY(nodes->stop());
  return (after - before - idle_cost) / static_cast<double>(lists);
}

}  // namespace

result<bench_result> run_disk_list(const bench_options& options) {
  const auto lists = std::max<std::uint64_t>(500, options.scale / 1000);
  curve costs{"a list", runs_under_probe() ? "allocations" : "us CPU", "shards", {}};
  bench_result report{.name = "disk-list", .unit = costs.unit + "/list", .durability = "fsync", .seed = options.seed};
  for (const auto shards : {cluster_shards, std::uint16_t{64}}) {
    BV_ASSIGN(const auto cost, cost_of_list(options.folder + "/shards-" + std::to_string(shards), shards, lists));
    costs.points.emplace_back(shards, cost);
    report.value = std::max(report.value, cost);
  }
  report.curves = {costs};
  report.checks = {"each of " + std::to_string(lists) + " lists was answered, and was empty"};
  if (!runs_under_probe()) report.checks.emplace_back("allocations are only counted under tools/probe/run");
  return report;
}

}  // namespace bv::bench
