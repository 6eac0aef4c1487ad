// One membership in a consumer group. Its assignment passes records to an inbound::consumer and keeps their
// positions. Rebalances use the eager protocol, which revokes all partitions first:
//
//   not subscribed ─ topics exist ─► joining ─ assigned ─► fetching ─ revoked ─► releasing ─┐
//                                       ▲                                                   │
//                                       └────── all offsets committed, or out of time ──────┘
//
// Records have a queue of their own. The group's queue is polled in every turn, so a member that is paused or has a
// full window stays in the group, and librdkafka stops fetching when the record queue is full.
#pragma once

#include "protocols/kafka/assignment.hpp"
#include "protocols/kafka/dead_letter_writer.hpp"

namespace bv::kafka {

/// Threads: one at a time.
class group_member {
 public:
  /// `commands` and `positions` must outlive it, and have no other member at the same time. Errors: as client::make's.
  static result<std::unique_ptr<group_member>> make(const settings& kafka, const std::string& name,
                                                    connector::inbound::consumer& commands,
                                                    connector::position_channel& positions,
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
  group_member(incoming_settings incoming, connector::inbound::consumer& commands, std::unique_ptr<client> made,
               std::unique_ptr<producer> dead_letters);
  result<void> follow_topics(timestamp now);
  result<void> handle(rd_kafka_event_t* event, timestamp now);
  void unassign();

  const incoming_settings incoming_;
  const duration session_timeout_;
  connector::inbound::consumer& commands_;
  std::unique_ptr<client> client_;
  queue_ptr records_;
  dead_letter_writer dead_letters_;       ///< its producer also watches the topics that are consumed
  std::unique_ptr<assignment> assigned_;  ///< uses all of the above

  timestamp last_turn_at_;
  std::optional<timestamp> joined_at_, joining_since_, release_deadline_;
  bool is_revoked_ = false;  ///< librdkafka waits for unassign()
  bool is_subscribed_ = false, is_leaving_ = false;
  std::optional<error> problem_;
};

}  // namespace bv::kafka
