#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "tools/server/processes/process_cluster.hpp"

namespace bv::bench {

/// What a node has used, since its start or during a load.
struct node_usage {
  double cpu_seconds = 0;
  double allocations = 0;  ///< only under tools/probe/run
  double fsyncs = 0;
  double batches = 0, records = 0;  ///< that it has sealed as a leader

  /// Adds the difference of two readings.
  void add(const node_usage& before, const node_usage& after);
};

/// Node processes with three replicas of each shard, and no other copies.
class scale_cluster {
 public:
  static constexpr std::uint16_t replicas = 3;

  /// Returns when the copies and the leaders are in their places. `tables` are added to the config files.
  static result<std::unique_ptr<scale_cluster>> start(const std::string& folder, std::size_t nodes,
                                                      std::uint16_t shards, std::string tables);

  processes::process_cluster& nodes() { return nodes_; }
  [[nodiscard]] std::vector<std::uint16_t> ports() const;
  /// How long the latest start took until every node was ready.
  [[nodiscard]] double start_seconds() const { return start_seconds_; }

  /// Runs `load`, and adds what each node uses meanwhile to `sum`.
  result<void> measure(const std::function<result<void>()>& load, std::vector<node_usage>& sum);
  /// Stops the nodes, and returns the size of each one's log and derived data after a compaction.
  result<std::vector<double>> stop_and_compact();
  result<void> restart();
  /// `bv admin rebalance --by-size`
  result<void> balance_sizes();

 private:
  scale_cluster(processes::process_cluster nodes, std::uint16_t shards) : nodes_(std::move(nodes)), shards_(shards) {}
  result<std::vector<node_usage>> usage();
  result<bool> is_settled();

  processes::process_cluster nodes_;
  const std::uint16_t shards_;
  double start_seconds_ = 0;
};

}  // namespace bv::bench
