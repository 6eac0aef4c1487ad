// Routes a tenant's messages to queues. A queue is not stored: it is the stored messages after a session's cursor that
// match its subscriptions. Every node computes the queues of all persistent sessions and shared subscriptions, so a
// client can resume anywhere at once. Queues share their messages.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "protocols/mqtt/domain/packets/filter_tree.hpp"
#include "protocols/mqtt/domain/packets/packet.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"
#include "protocols/mqtt/domain/server/fifo.hpp"

namespace bv::mqtt {

/// Where an event is in the log.
struct log_position {
  std::uint64_t offset = 0;
  std::uint64_t bytes_before = 0;  ///< of the broker's events since the router was created
};

struct queued_message : broker::sequenced {
  log_position position;
};
using message_ptr = std::shared_ptr<const queued_message>;

struct queue_entry {
  message_ptr message;
  std::vector<std::uint32_t> identifiers;
  std::uint8_t qos = 0;
  bool retain = false;
};

/// The connection of a session on this node.
class receiver {
 public:
  virtual ~receiver() = default;
  /// Sends a message with QoS 0, or drops it.
  virtual void send_now(const message_view& message, std::span<const std::uint32_t> identifiers) = 0;
  virtual void on_queued() = 0;
  /// `message` is null if this node no longer has it.
  virtual void on_assigned(const broker::delivery& delivery, message_ptr message) = 0;
  virtual void on_subscribed(const broker::subscription& subscription) = 0;
  virtual void on_unsubscribed(const broker::subscription& subscription) = 0;
  virtual void on_disconnected(reason why) = 0;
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
};

struct group_queue {
  std::string filter;
  std::map<std::uint64_t, message_ptr> backlog;  ///< by sequence number
  std::size_t backlog_bytes = 0;
  std::uint64_t last_member = 0;  ///< members take turns
};

message_view view_of(const broker::message& message);
broker::message copy_of(const message_view& message);

class router : public store_observer {
 public:
  /// The store must outlive it.
  explicit router(const session_store& store);

  /// Sets the position of the messages that follow.
  void move_to(log_position position) { position_ = position; }
  [[nodiscard]] log_position position() const { return position_; }
  /// Restores a message that the store had already applied when the router was created.
  void replay(const broker::message& message, const message_origin& origin);

  /// Is called for a session on another node. `group` is set if that session was chosen for a shared subscription.
  using remote_handler = std::function<void(const broker::session&, std::string_view group)>;
  /// Delivers a QoS 0 message that is not stored. Without `remote`, shared subscriptions are left out.
  void route_now(const message_view& message, std::uint64_t sender, const remote_handler* remote);
  void send_to_member(const message_view& message, std::uint64_t member, std::string_view group);
  /// The connected member after the one that was chosen last, among those that `accepts`. Null if there is none.
  const broker::session* next_member(group_queue& group, const std::function<bool(const broker::session&)>& accepts);

  [[nodiscard]] subscriber& subscriber_of(const broker::session& session) { return subscribers_.at(session.number); }
  [[nodiscard]] std::map<std::uint64_t, subscriber>& subscribers() { return subscribers_; }
  [[nodiscard]] session_store::by_name<group_queue>& groups() { return groups_; }
  /// The memory of the messages in all queues.
  [[nodiscard]] std::size_t message_bytes() const { return *message_bytes_; }
  [[nodiscard]] message_ptr share(const broker::message& message, const message_origin& origin) const;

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

 private:
  struct filter_users {
    std::map<std::uint64_t, std::pair<subscriber*, const broker::subscription*>> sessions;
    std::map<std::string_view, group_queue*> groups;
    [[nodiscard]] bool empty() const { return sessions.empty() && groups.empty(); }
  };

  /// Fills `matched_` and `matched_groups_`.
  void match(const message_view& message, const message_origin& origin);
  void enqueue(const broker::message& message, const message_origin& origin, message_ptr& shared);
  message_ptr take_assigned(subscriber& target, const broker::delivery& delivery);
  [[nodiscard]] message_ptr find_retained(const broker::delivery& delivery) const;

  const session_store& store_;
  const std::shared_ptr<std::size_t> message_bytes_ = std::make_shared<std::size_t>(0);
  std::map<std::uint64_t, subscriber> subscribers_;
  session_store::by_name<group_queue> groups_;
  filter_tree<filter_users> filters_;
  /// Until they are replayed: the messages of stored deliveries, by sequence number.
  std::multimap<std::uint64_t, std::pair<subscriber*, std::uint16_t>> awaited_;
  std::vector<subscriber*> matched_;
  std::vector<group_queue*> matched_groups_;
  log_position position_;
};

}  // namespace bv::mqtt
