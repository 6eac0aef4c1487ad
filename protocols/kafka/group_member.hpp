// One membership in a consumer group. It passes records to an inbound::consumer and commits the offsets of those that
// are finished. Rebalances use the eager protocol, which revokes all partitions first:
//
//   not subscribed ─ topics exist ─► joining ─ assigned ─► fetching ─ revoked ─► releasing ─┐
//                                       ▲                                                   │
//                                       └────── all offsets committed, or out of time ──────┘
//
// Records have a queue of their own. The group's queue is polled in every turn, so a member that is paused or has a
// full window stays in the group, and librdkafka stops fetching when the record queue is full.
#pragma once

#include <map>

#include "protocols/connector/inbound/consumer.hpp"
#include "protocols/kafka/dead_letter_writer.hpp"

namespace bv::kafka {

/// Threads: one at a time.
class group_member {
 public:
  /// `commands` must outlive it, and have no other member at the same time. Errors: as client::make's.
  static result<std::unique_ptr<group_member>> make(const settings& kafka, const incoming_settings& incoming,
                                                    connector::inbound::consumer& commands,
                                                    const client_options& options);
  /// Leaves the group. Blocks for a few seconds at most.
  ~group_member();

  /// Does all that is possible without waiting. Returns when the next turn is due unless `wake` is called. After an
  /// error, the member must be replaced.
  result<timestamp> turn(timestamp now);
  /// Stops fetching. has_released() follows when the fetched records are committed, or after a few seconds.
  void begin_release(timestamp now);
  [[nodiscard]] bool has_released(timestamp now) const;

  /// Why it makes no progress, although it may recover by itself.
  [[nodiscard]] const std::optional<error>& problem() const { return problem_; }
  /// When it first received an assignment.
  [[nodiscard]] std::optional<timestamp> joined_at() const { return joined_at_; }

 private:
  struct partition {
    std::string topic;
    std::int32_t number = 0;
    std::int64_t finished = -1, committed = -1;  ///< offsets of records
  };

  group_member(const incoming_settings& incoming, connector::inbound::consumer& commands, std::unique_ptr<client> made,
               std::unique_ptr<producer> dead_letters);
  result<void> follow_topics(timestamp now);
  result<void> handle(rd_kafka_event_t* event, timestamp now);
  result<void> assign(const rd_kafka_topic_partition_list_t& assigned);
  void unassign();
  void add_record(const rd_kafka_message_t& message);
  void commit(timestamp now);
  result<void> finish_commit(rd_kafka_event_t* event, timestamp now);

  const incoming_settings incoming_;
  const duration session_timeout_;
  connector::inbound::consumer& commands_;
  std::unique_ptr<client> client_;
  queue_ptr records_;
  dead_letter_writer dead_letters_;  ///< its producer also watches the topics that are consumed

  std::map<connector::inbound::partition_id, partition> assigned_;
  std::map<std::pair<std::string_view, std::int32_t>, connector::inbound::partition_id> ids_;  ///< into `assigned_`
  connector::inbound::partition_id next_id_ = 0;
  std::vector<connector::inbound::position> committing_;
  timestamp next_commit_at_, last_turn_at_;
  std::optional<timestamp> joined_at_, joining_since_, release_deadline_, commit_waiting_since_;
  bool is_revoked_ = false;  ///< librdkafka waits for unassign()
  bool is_subscribed_ = false, is_leaving_ = false;
  std::optional<error> problem_;
};

}  // namespace bv::kafka
