#include "tools/bench/scale/scale_cluster.hpp"

#include <time.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <utility>

#include "tools/bench/disk/disk_node.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/closed_loop.hpp"

namespace bv::bench {
namespace {

constexpr std::chrono::minutes scale_wait_max{3};

/// Each node has its own, because it runs in the directory above its data.
std::string probe_file_of(const processes::node_process& node) { return node.data_dir() + ".probe"; }

/// In nanoseconds, unlike cpu_seconds_of(): a node of a large cluster uses little.
double exact_cpu_seconds(int pid) {
  clockid_t clock{};
  timespec used{};
  if (::clock_getcpuclockid(pid, &clock) != 0 || ::clock_gettime(clock, &used) != 0) return 0;
  return static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
}

}  // namespace

void node_usage::add(const node_usage& before, const node_usage& after) {
  for (const auto field : {&node_usage::cpu_seconds, &node_usage::allocations, &node_usage::fsyncs,
                           &node_usage::batches, &node_usage::records})
    this->*field += after.*field - before.*field;
}

result<std::unique_ptr<scale_cluster>> scale_cluster::start(const std::string& folder, std::size_t nodes,
                                                            std::uint16_t shards, std::string tables) {
  processes::cluster_options options{.folder = folder,
                                     .program = {},
                                     .names = {},
                                     .shards = shards,
                                     .replicas = replicas,
                                     .is_partial = true,
                                     .log_level = "warning",
                                     .variables = {{"PROBE_FILE", "data.probe"}},
                                     .tables = std::move(tables)};
  options.names.reserve(nodes);
  for (std::size_t i = 1; i <= nodes; ++i) options.names.push_back("n" + std::to_string(i));
  BV_ASSIGN(auto members, processes::process_cluster::make(options));
  for (std::size_t i = 0; i < nodes; ++i) make_probe_file(probe_file_of(members[i]));
  auto cluster = std::unique_ptr<scale_cluster>(new scale_cluster(std::move(members), shards));
  BV_TRY(cluster->restart());
  return cluster;
}

result<void> scale_cluster::restart() {
  const auto began = wall_seconds();
  BV_TRY(nodes_.start(scale_wait_max));
  start_seconds_ = wall_seconds() - began;
  for (; wall_seconds() < began + std::chrono::duration<double>(scale_wait_max).count(); let_pass(4 * between_looks)) {
    BV_ASSIGN(const bool settled, is_settled());
    if (settled) return {};
  }
  return check_failed("the copies and leaders of " + std::to_string(nodes_.size()) + " nodes were not spread in time");
}

result<bool> scale_cluster::is_settled() {
  BV_ASSIGN(const auto response, http_client::get(nodes_[0].address(), "/api/bv/placement"));
  if (response.status != 200) return false;
  const auto report = boost::json::parse(response.body);
  const auto is_placed = [](const boost::json::value& shard) {
    const auto* const holders = shard.as_object().if_contains("holders");
    return holders && holders->as_array().size() == replicas;
  };
  const auto leads_its_share = [this](const boost::json::value& node) {
    return node.at("leads").to_number<std::size_t>() <= (shards_ + nodes_.size() - 1) / nodes_.size();
  };
  return report.at("copies") == "replicas" && report.at("problems").as_array().empty() &&
         std::ranges::all_of(report.at("shards").as_array(), is_placed) &&
         std::ranges::all_of(report.at("nodes").as_array(), leads_its_share);
}

result<void> scale_cluster::balance_sizes() {
  return processes::run_program({.arguments = {"admin", "rebalance", "--by-size", "--data-dir", nodes_[0].data_dir()}})
      .map([](const std::string&) {});
}

std::vector<std::uint16_t> scale_cluster::ports() const {
  std::vector<std::uint16_t> ports;
  ports.reserve(nodes_.size());
  for (std::size_t i = 0; i < nodes_.size(); ++i) ports.push_back(nodes_[i].place().http_port);
  return ports;
}

result<std::vector<node_usage>> scale_cluster::usage() {
  std::vector<node_usage> used(nodes_.size());
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    BV_TRY(nodes_[i].still_runs());
    BV_ASSIGN(const auto metrics, http_client::get(nodes_[i].address(), "/metrics"));
    used[i] = {.cpu_seconds = exact_cpu_seconds(nodes_[i].pid()),
               .allocations = allocations_in(probe_file_of(nodes_[i])),
               .fsyncs = number_after_label(metrics.body, "bv_commit_seconds_count "),
               .batches = number_after_label(metrics.body, "bv_batch_records_count "),
               .records = number_after_label(metrics.body, "bv_batch_records_sum ")};
  }
  return used;
}

result<void> scale_cluster::measure(const std::function<result<void>()>& load, std::vector<node_usage>& sum) {
  BV_ASSIGN(const auto before, usage());
  BV_TRY(load());
  BV_ASSIGN(const auto after, usage());
  sum.resize(nodes_.size());
  for (std::size_t i = 0; i < sum.size(); ++i) sum[i].add(before[i], after[i]);
  return {};
}

result<std::vector<double>> scale_cluster::stop_and_compact() {
  BV_TRY(nodes_.stop(scale_wait_max));
  std::vector<double> sizes(nodes_.size());
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    BV_ASSIGN(const auto size_bytes, compact_data_dir(nodes_[i].data_dir(), shards_));
    sizes[i] = static_cast<double>(size_bytes);
  }
  return sizes;
}

}  // namespace bv::bench
