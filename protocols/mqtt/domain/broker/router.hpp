// Routes a tenant's messages to the queues in memory. Such a queue is not stored: it is the messages of a partition
// after a session's cursor that match its subscriptions. Every node computes these queues for all persistent sessions
// that are not parked and for all shared subscriptions, so a client can resume anywhere at once. Queues share their
// messages. Other sessions, and QoS 0 deliveries, get a message directly from its publisher's partition.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <vector>

#include "protocols/mqtt/domain/broker/fifo.hpp"
#include "protocols/mqtt/domain/packets/filter_tree.hpp"
#include "protocols/mqtt/domain/packets/packet.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"

namespace bv::mqtt {

/// Where an event is in the log.
struct log_position {
  std::uint64_t offset = 0;
  std::uint64_t bytes_before = 0;  ///< of the partition's events since this node began to read them
  timestamp at = {};
};

struct queued_message : broker::sequenced {
  log_position position;
  std::uint64_t source = 0;  ///< the sequence number in its publisher's partition; 0 for a copy
};
using message_ptr = std::shared_ptr<const queued_message>;

struct queue_entry {
  message_ptr message;
  std::vector<std::uint32_t> identifiers;
  std::uint8_t qos = 0;
  bool retain = false;

  [[nodiscard]] broker::delivery delivery() const {
    return {.sequence = message->sequence, .qos = qos, .retain = retain, .identifiers = identifiers};
  }
};

/// The connection of a session on this node.
class receiver {
 public:
  virtual ~receiver() = default;
  /// Sends a message with QoS 0, or drops it. `partition` is its publisher's.
  virtual void send_now(const message_view& message, std::span<const std::uint32_t> identifiers,
                        std::uint16_t partition) = 0;
  /// The message with this `source` is in the session's queue, or on its way there.
  virtual void on_routed(std::uint64_t source) = 0;
  virtual void on_queued() = 0;
  /// `message` is null if this node no longer has it.
  virtual void on_assigned(const broker::delivery& delivery, message_ptr message, bool is_repeat) = 0;
  virtual void on_subscribed(const broker::subscription& subscription) = 0;
  virtual void on_unsubscribed(const broker::subscription& subscription) = 0;
  virtual void on_disconnected(const broker::session& session, reason why) = 0;
  /// Submits what it has sent without storing it.
  virtual void save_sent() = 0;
  /// The log cannot keep a message that the client has not acknowledged for longer.
  virtual void on_stalled() = 0;
};

struct subscriber {
  const broker::session* session = nullptr;
  receiver* client = nullptr;  ///< null unless it is connected to this node
  fifo<queue_entry> queue;
  std::size_t queue_bytes = 0;
  std::map<std::uint16_t, message_ptr> in_flight;  ///< of stored deliveries, by packet identifier

  void pop();

  // While a message is matched: what its subscriptions together ask for.
  queue_entry matched;
  bool is_matched = false;

  bool is_busy = false;     ///< it is in partition_queues::busy
  bool must_spill = false;  ///< this node moves its queue to the rows
  timestamp examine_at;     ///< its place in partition_queues::to_examine; 0 for none
};

struct group_queue {
  std::string filter;
  std::map<std::uint64_t, message_ptr> backlog;  ///< by sequence number
  std::size_t backlog_bytes = 0;
  std::uint64_t last_member = 0;  ///< members take turns
  bool must_spill = false;
};

/// What the router knows of one partition.
struct partition_queues {
  const session_store* store = nullptr;  ///< null until it is added
  log_position position;                 ///< of the event that is being applied
  std::uint64_t own_lease = 0;
  std::size_t clients = 0;  ///< on this node
  /// The sessions that may have a queue or a delivery.
  std::set<std::uint64_t> busy;
  /// The sessions that may have to be spilled or parked, by time.
  std::set<std::pair<timestamp, std::uint64_t>> to_examine;
  /// Until they are replayed: the messages of stored deliveries, by sequence number.
  std::multimap<std::uint64_t, std::pair<subscriber*, std::uint16_t>> awaited;
};

message_view view_of(const broker::message& message);
broker::message copy_of(const message_view& message);

class router final : public store_observer {
 public:
  /// A disconnected session is examined after `park_delay`.
  explicit router(duration park_delay) : park_delay_(park_delay), partitions_(partitions_max) {}

  /// The store must outlive the router's use.
  void add_partition(std::uint16_t partition, const session_store& store);
  [[nodiscard]] partition_queues& partition(std::uint16_t number) { return partitions_[number]; }
  /// Restores a message that the store had already applied when it was added. With `is_new`, the clients of this node
  /// have not been offered it.
  void replay(const broker::message& message, const message_origin& origin, bool is_new);
  /// Gets the results of the operations that follow; may be null.
  void pass_results_to(store_observer* target) { results_ = target; }

  /// Is called for a session on another node. `group` is set if that session was chosen for a shared subscription.
  using remote_handler = std::function<void(const broker::session&, std::string_view group)>;
  /// Delivers a QoS 0 message that is not stored. Without `remote`, shared subscriptions are left out.
  void route_now(const message_view& message, std::uint64_t sender, const remote_handler* remote);
  void send_to_member(const message_view& message, std::uint64_t sender, std::uint64_t member, std::string_view group);
  /// The connected member after the one that was chosen last, among those that `accepts`. Null if there is none.
  const broker::session* next_member(group_queue& group, const std::function<bool(const broker::session&)>& accepts);

  /// With a null client, it has left.
  void attach(subscriber& target, receiver* client);
  /// With 0, it is not examined.
  void examine_at(subscriber& target, timestamp at);

  [[nodiscard]] subscriber& subscriber_of(std::uint64_t session) { return subscribers_.at(session); }
  [[nodiscard]] session_store::by_name<group_queue>& groups() { return groups_; }
  /// The memory of the messages in all queues.
  [[nodiscard]] std::size_t message_bytes() const { return *message_bytes_; }
  [[nodiscard]] message_ptr share(const broker::message& message, const message_origin& origin) const;

  void on_result(std::size_t operation, const operation_result& result) override;
  void on_message(const broker::message& message, const message_origin& origin) override;
  void on_session_created(const broker::session& session) override;
  void on_disconnected(const broker::session& session, reason why) override;
  void on_session_ended(const broker::session& session) override;
  void on_subscribed(const broker::session& session, const broker::subscription& subscription) override;
  void on_unsubscribed(const broker::session& session, const broker::subscription& subscription) override;
  void on_assigned(const broker::session& session, const broker::delivery& delivery) override;
  void on_cursor_moved(const broker::session& session) override;
  void on_delivery_ended(const broker::session& session, const broker::delivery& delivery, bool returned) override;
  void on_group_trimmed(std::string_view filter, std::uint64_t through) override;
  void on_restored(const broker::session& session) override;
  void on_parked(const broker::session& session) override;
  void on_queue_moved(const broker::session& session) override;
  void on_group_spilled(const broker::spill& action) override;
  void on_copied(const broker::session& session, const broker::delivery& delivery, const broker::sequenced& message,
                 bool is_repeat) override;

 private:
  struct filter_users {
    std::map<std::uint64_t, std::pair<subscriber*, const broker::subscription*>> sessions;
    std::map<std::string_view, group_queue*> groups;
    [[nodiscard]] bool empty() const { return sessions.empty() && groups.empty(); }
  };

  [[nodiscard]] const session_store& main_store() const { return *partitions_[main_partition].store; }
  [[nodiscard]] partition_queues& home_of(const broker::session& session) {
    return partitions_[partition_of(session.number)];
  }
  /// Fills `matched_` and `matched_groups_`. With `only_home`, sessions of other partitions are left out.
  void match(const message_view& message, const message_origin& origin, bool only_home);
  void enqueue(const broker::message& message, const message_origin& origin, bool is_new, message_ptr& shared);
  void mark_busy(subscriber& target);
  void hand_over(subscriber& target, const broker::delivery& delivery, message_ptr message, bool is_repeat);
  message_ptr take_assigned(subscriber& target, const broker::delivery& delivery);
  [[nodiscard]] message_ptr find_retained(const broker::delivery& delivery) const;

  const duration park_delay_;
  const std::shared_ptr<std::size_t> message_bytes_ = std::make_shared<std::size_t>(0);
  std::vector<partition_queues> partitions_;
  std::unordered_map<std::uint64_t, subscriber> subscribers_;
  session_store::by_name<group_queue> groups_;
  filter_tree<filter_users> filters_;
  std::vector<subscriber*> matched_;
  std::vector<group_queue*> matched_groups_;
  store_observer* results_ = nullptr;
};

}  // namespace bv::mqtt
