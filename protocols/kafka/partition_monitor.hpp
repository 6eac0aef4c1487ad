#pragma once

#include <condition_variable>
#include <map>
#include <thread>
#include <vector>

#include "protocols/kafka/client.hpp"
#include "protocols/kafka/partition_cursor.hpp"

namespace bv::kafka {

struct partition_address {
  std::string topic;
  std::int32_t number = 0;

  friend auto operator<=>(const partition_address&, const partition_address&) = default;
};

/// What a probe has found out about a partition.
struct partition_status {
  bool needs_committed = false;  ///< the request to read `committed`
  std::int64_t committed = -1;   ///< the consumer group's offset; negative if it has none
  std::string committed_metadata = {};
  std::optional<offset_range> range = {};
  bool is_leaderless = false;
  /// Why there is no range. Empty if no broker responds, which the producer reports.
  std::string obstacle = {};
};

struct partition_probe {
  std::uint64_t number = 0;  ///< increases
  std::map<partition_address, partition_status> partitions = {};
};

/// A thread that asks for the leaders and offsets of partitions every few seconds. librdkafka has only blocking calls
/// for that, and its consumer waits silently for a partition without a leader. Threads: any.
class partition_monitor {
 public:
  /// Both clients must outlive it. It queries through `producer`, whose requests do not wait behind long fetches.
  partition_monitor(const client& producer, const client& consumer, std::function<void()> wake);
  /// Waits for the running request.
  ~partition_monitor();

  /// Replaces the partitions, and probes them soon. Returns the number of the first probe that starts after the call.
  std::uint64_t watch(std::map<partition_address, partition_status> partitions);
  /// The latest probe, once.
  std::optional<partition_probe> take();

 private:
  using probed_partitions = std::vector<std::pair<const partition_address, partition_status>*>;

  void run();
  void fill(partition_probe& probe);
  /// Returns the partitions by the ID of their leader.
  std::map<std::int32_t, probed_partitions> find_leaders(partition_probe& probe);
  void read_ranges(std::int32_t leader, const probed_partitions& partitions);
  void read_committed(const probed_partitions& partitions);
  bool is_stopping();

  const client &producer_, &consumer_;
  const std::function<void()> wake_;

  std::mutex guard_;
  std::condition_variable changed_;
  partition_probe next_{.number = 1};
  std::optional<partition_probe> latest_;
  bool is_requested_ = false, is_stopping_ = false;
  std::thread thread_;
};

}  // namespace bv::kafka
