#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "protocols/connector/entity/connector_task.hpp"
#include "protocols/connector/inbound/consumer.hpp"
#include "protocols/connector/registry.hpp"
#include "tools/connector_sim/broker.hpp"

namespace bv::connector_sim {

/// The broker of an incoming connector: a topic with partitions, its producer, a consumer group and a dead-letter topic.
class source_topic {
 public:
  source_topic(const sim::workload_environment& env, source_table table);

  [[nodiscard]] const source_table& table() const { return table_; }
  /// Produces the records in bursts, over the length of the chaos phase.
  void produce();
  /// Adds a node's consumer to the group. It leaves when the task is destroyed. `entities` must outlive the task.
  std::unique_ptr<connector::connector_task> join(const edge::guard& entities,
                                                  std::shared_ptr<connector::incoming_control> control,
                                                  std::uint64_t seed, const std::function<void()>& wake);
  /// Assigns the partitions that have no owner, and moves some others. To be called every `interval`, at most 1 s.
  void rebalance(duration interval);

  /// All records have been produced and acknowledged.
  [[nodiscard]] bool is_drained() const;
  /// Reports the records that are not acknowledged, or invalid and not among the dead letters.
  void check_end() const;

 private:
  struct member;
  class member_task;
  using position = connector::inbound::position;
  struct partition {
    std::vector<connector::inbound::record> records;
    std::int64_t acknowledged = 0;                    ///< a new owner starts at this offset
    connector::inbound::partition_id assignment = 0;  ///< 0 without an owner
    std::weak_ptr<member> owner;
  };

  connector::inbound::record& append(std::uint32_t cart, std::string_view command, std::string_view payload);
  void revoke(partition& assigned);
  std::optional<timestamp> turn(member& joined, timestamp now);
  void fetch(member& joined);
  void store_dead_letter(const connector::inbound::dead_letter& letter);
  /// Applies `effect` at the broker, and later `confirm` at the owner. If it is lost, the owner loses the partition.
  void request(position at, std::function<void(partition&)> effect, std::function<void(member&)> confirm);

  const sim::workload_environment& env_;
  const source_table table_;
  broker broker_;
  std::vector<partition> partitions_;
  std::vector<std::weak_ptr<member>> members_;
  connector::inbound::partition_id last_assignment_ = 0;
  std::uint64_t valid_produced_ = 0;
  std::set<std::string> invalid_, dead_letters_;  ///< by source ID
};

}  // namespace bv::connector_sim
