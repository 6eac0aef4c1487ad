#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocols/edge/metrics.hpp"
#include "runtime/node/node.hpp"
#include "tools/server/node/cluster/placement_facts.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/doctor/fact_collector.hpp"

namespace bv::tools {

/// Measures the shards that a cluster node holds, and stops copies to it while its disk is nearly full. Threads: any.
class placement_meter {
 public:
  /// Whether a survey's request for facts is for poll(). The others are those of `bv admin doctor`.
  static bool is_own_request(std::uint64_t request_id) { return (request_id & request_mark) != 0; }

  /// `node` and `store` must live until stop(). `store` is null if the cluster's shards are not those of the main log.
  /// `on_shards_changed` runs on the meter's thread when a shard has come or gone.
  void start(runtime::node& node, storage::store* store, const node_config& config,
             std::shared_ptr<replication::copy_limits> limits, std::function<void()> on_shards_changed);
  void stop() { collector_.stop(); }

  /// For runtime::cluster_options::facts.
  std::string poll(std::uint64_t request_id) { return collector_.poll(request_id); }

  /// Asks all nodes. Blocks for a few seconds at most.
  static placement_survey survey(const runtime::node& node);

 private:
  using clock = std::chrono::steady_clock;
  static constexpr std::uint64_t request_mark = std::uint64_t{1} << 63;

  struct position {
    clock::time_point time;
    storage::event_offset offset;
  };
  struct shard_history {
    bool is_held = false;
    position older, newer;  ///< the rate is that since `older`
    storage::log_index sampled_last;
    std::uint64_t sampled_bytes = 0;
    clock::time_point sampled_at;
  };

  void sample();
  [[nodiscard]] placement_facts disk_facts() const;
  [[nodiscard]] placement_facts gather();
  [[nodiscard]] shard_load load_of(storage::shard_id shard);

  // After start(), only the collector's thread uses these.
  runtime::node* node_ = nullptr;
  storage::store* store_ = nullptr;
  std::string data_dir_;
  unsigned format_ = 0;
  std::shared_ptr<replication::copy_limits> limits_;
  std::function<void()> on_shards_changed_;
  std::vector<shard_history> shards_;

  doctor::fact_collector collector_;
};

/// `limits` is null if the node is alone.
void measure_placement(const runtime::cluster_status& cluster, const runtime::event_log& events,
                       const replication::copy_limits* limits, edge::metrics& page);

}  // namespace bv::tools
