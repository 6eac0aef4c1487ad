#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tools/bench/harness/bench_options.hpp"
#include "tools/bench/harness/bench_result.hpp"
#include "tools/bench/scale/scale_cluster.hpp"

namespace bv::bench {

/// Sends that many operations at that rate per second, and returns when the nodes have processed them.
using paced_load = std::function<result<void>(std::uint64_t count, double per_second)>;

struct scale_workload {
  std::string name;       ///< of the benchmark
  std::string operation;  ///< "shopper"
  double per_second = 0;  ///< unless the options have a rate
  std::string tables;     ///< for the config files
  /// Stores what the load needs. It is called once for each cluster, and the load is used after a restart.
  std::function<result<paced_load>(scale_cluster&)> prepare;
  std::string check;  ///< what the load verifies
};

/// What an operation costs the busiest node. Each figure may be a different node's.
struct busiest_node {
  double disk_bytes = 0, cpu_us = 0, allocations = 0, fsyncs = 0;
  double records_per_batch = 0;  ///< of the whole cluster
};

/// One cluster under a workload, from its start to its compaction.
class scale_trial {
 public:
  static result<scale_trial> start(const scale_workload& workload, const bench_options& options, std::size_t nodes,
                                   std::uint16_t shards);

  scale_cluster& cluster() { return *cluster_; }
  /// Runs the load for the seconds of the options.
  result<void> run_turn();
  /// The lowest share of the requested rate that a turn has reached.
  [[nodiscard]] double pace() const { return pace_; }
  result<busiest_node> finish();

 private:
  std::unique_ptr<scale_cluster> cluster_;
  paced_load load_;
  double per_second_ = 0, seconds_ = 0, pace_ = 1;
  std::uint64_t operations_ = 0;
  std::vector<double> empty_bytes_;
  std::vector<node_usage> usage_;
};

/// Compares each cluster size of the options with three nodes that have the same shards. The value is the disk of the
/// last size.
result<bench_result> compare_sizes(const scale_workload& workload, const bench_options& options);

}  // namespace bv::bench
