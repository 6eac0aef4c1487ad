// The partitions that a group member has been assigned. Their positions come from the connector's entity; the group's
// offsets are read only for a partition that has none. Finished records pass three steps, which together are a
// checkpoint:
//
//   store the positions in the entity ─► commit them as the group's offsets ─► free their room in the window
#pragma once

#include <map>

#include "protocols/connector/entity/position_channel.hpp"
#include "protocols/connector/inbound/consumer.hpp"
#include "protocols/kafka/partition_monitor.hpp"

namespace bv::kafka {

/// Threads: one at a time.
class assignment {
 public:
  /// All of it must outlive the assignment.
  struct parts {
    std::string name;  ///< the connector's
    const incoming_settings& incoming;
    connector::inbound::consumer& commands;
    connector::position_channel& positions;
    const client &consumer, &producer;
    rd_kafka_queue_t* records;  ///< receives the partitions' records and errors
  };

  assignment(parts used, std::function<void()> wake);
  /// Revokes the partitions from `commands`.
  ~assignment();

  /// Both answer a rebalance event.
  result<void> assign(const rd_kafka_topic_partition_list_t& assigned);
  void unassign();
  [[nodiscard]] bool empty() const { return partitions_.empty(); }
  [[nodiscard]] const partition_address& address_of(connector::inbound::partition_id id) const;

  /// Takes up stored positions, operators' commands and probes, and starts or stops fetching accordingly.
  result<void> update(timestamp now);
  void add_record(const rd_kafka_message_t& message);
  /// Returns false unless the error event is the end of a partition, or an offset that is out of range.
  bool handle_fetch_error(rd_kafka_event_t* event);
  void finish(connector::inbound::position finished);

  /// Starts or continues a checkpoint. Returns when the next one may start.
  timestamp checkpoint(timestamp now, bool is_urgent);
  /// Error `kafka_not_authorized`. After other errors, the commit is repeated.
  result<void> finish_commit(rd_kafka_event_t* event, timestamp now);
  /// Whether every finished record has passed a checkpoint.
  [[nodiscard]] bool is_committed() const;
  [[nodiscard]] std::optional<timestamp> commit_waiting_since() const { return commit_waiting_since_; }

  /// `kafka_partition_unavailable` or `kafka_position_lost`.
  [[nodiscard]] std::optional<error> problem(timestamp now) const;

 private:
  struct partition {
    connector::inbound::partition_id id = 0;  ///< a new one for each cursor
    std::optional<partition_cursor> cursor = {};
    stored_partition stored = {};
    std::int64_t committed = -1;
    partition_status status = {};
    /// `status` is from the probe `probed`. Locating needs the probe `awaited` or a later one; 0: not requested yet.
    std::uint64_t probed = 0, awaited = 0;
    std::optional<std::int64_t> end = {};  ///< as last known
    std::optional<timestamp> unavailable_since = {};
    std::uint32_t fetch_failures = 0;  ///< in a row
    bool is_fetched = false;           ///< librdkafka has been told to fetch it
  };
  struct checkpoint_entry {
    connector::inbound::partition_id id = 0;
    stored_partition position;
    bool is_stored = false;  ///< by this checkpoint
  };

  void revoke_all();
  partition* find(connector::inbound::partition_id id);
  void follow_table();
  void follow_probe(timestamp now);
  void request_probe();
  void relocate(partition& source);
  void report_if_stopped(const partition& source);
  result<void> restart_fetching();
  [[nodiscard]] bool needs_storing(const partition& source) const;
  [[nodiscard]] bool needs_checkpoint(const partition& source) const;
  void commit(timestamp now);

  const parts parts_;
  /// The metadata of each committed offset that is also stored. It is kept by Kafka, so it must never change.
  const std::string stored_mark_ = "stored by " + parts_.name;
  std::map<partition_address, partition> partitions_;
  std::map<connector::inbound::partition_id, partition_address> addresses_;
  connector::inbound::partition_id next_id_ = 0;
  std::shared_ptr<const connector::partition_table> table_;
  bool can_store_ = false, is_restart_due_ = false;

  enum class checkpoint_step { none, storing, committing };
  checkpoint_step step_ = checkpoint_step::none;
  std::vector<checkpoint_entry> checkpoint_;
  timestamp next_checkpoint_at_, retry_at_;
  std::optional<timestamp> commit_waiting_since_;
  partition_monitor monitor_;
};

}  // namespace bv::kafka
