// The part of a partition's state that is in memory. The aggregate applies each batch of operations to it, and every node
// with MQTT clients applies the same batches to a copy. The result depends only on the state and the event, so a change
// to these rules must keep the outcome of stored events. What an operation needs from the rows, the decision has put
// into the event (decision.hpp).
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

#include "protocols/mqtt/domain/contracts/broker.hpp"
#include "protocols/mqtt/domain/packets/reason.hpp"
#include "protocols/mqtt/domain/rules/partitions.hpp"

namespace bv::mqtt {

/// The clients of a node that commits no batch for this long count as disconnected.
inline constexpr duration lease_time = std::chrono::seconds{15};

/// The packet identifiers of a connection, by who chooses them.
struct packet_id_range {
  std::uint16_t first, last;
  [[nodiscard]] constexpr bool contains(std::uint16_t id) const { return id >= first && id <= last; }
  [[nodiscard]] constexpr std::uint16_t after(std::uint16_t id) const {
    return id < first || id >= last ? first : static_cast<std::uint16_t>(id + 1);
  }
};
inline constexpr packet_id_range assigned_ids{1, 32767};       ///< the store, before the message is sent
inline constexpr packet_id_range unstored_ids{32768, 40959};   ///< the connection, which alone knows them
inline constexpr packet_id_range eager_ids{40960, 49151};      ///< the connection, which stores them later
inline constexpr packet_id_range companion_ids{49152, 65535};  ///< the store of the session's companion

/// A session can store this many packet identifiers of received QoS 2 messages even if the state is full.
inline constexpr std::size_t unreleased_guaranteed = 32;

struct message_origin {
  std::uint64_t sequence = 0;
  timestamp at;
  std::uint64_t sender = 0;
  std::uint64_t relayed_from = 0;  ///< the sequence number in its publisher's partition; 0 if that is this one
  std::string_view quota = {};     ///< of a retained message
  bool is_copy = false;            ///< for one session or group, so it is not routed
  std::string_view group = {};     ///< of a copy
};

struct operation_result {
  reason code = reason::success;
  const broker::session* opened = nullptr;  ///< after a successful `open`
  bool resumed = false;
  std::uint64_t number =
      0;  ///< the sequence number after a `send`, the epoch after an `accompany`, or what was fetched
};

/// Is told each change while a batch is applied. Its arguments are valid until the store removes them.
class store_observer {
 public:
  virtual ~store_observer() = default;
  /// Operations that the decision has added have no result and no index.
  virtual void on_result(std::size_t /*operation*/, const operation_result&) {}
  virtual void on_message(const broker::message&, const message_origin&) {}
  virtual void on_session_created(const broker::session&) {}
  virtual void on_disconnected(const broker::session&, reason) {}
  /// Before its subscriptions are removed and its will is published.
  virtual void on_session_ending(const broker::session&) {}
  virtual void on_session_ended(const broker::session&) {}
  virtual void on_subscribed(const broker::session&, const broker::subscription&) {}
  virtual void on_unsubscribed(const broker::session&, const broker::subscription&) {}
  /// A delivery with QoS 0 is not stored.
  virtual void on_assigned(const broker::session&, const broker::delivery&) {}
  virtual void on_cursor_moved(const broker::session&) {}
  /// `returned`: its group assigns the message again.
  virtual void on_delivery_ended(const broker::session&, const broker::delivery&, bool /*returned*/) {}
  /// The group drops its unassigned messages up to this sequence number.
  virtual void on_group_trimmed(std::string_view /*filter*/, std::uint64_t /*through*/) {}
  /// A subscription is about to become, or to stop being, one that is_routed().
  virtual void on_route_changed(const broker::session&, std::string_view /*filter*/, bool /*added*/) {}
  /// A parked session is in memory again. Its subscriptions are not reported separately.
  virtual void on_restored(const broker::session&) {}
  virtual void on_parked(const broker::session&) {}
  /// It was diverted, or a part of its queue was spilled.
  virtual void on_queue_moved(const broker::session&) {}
  virtual void on_group_spilled(const broker::spill&) {}
  /// A delivery has got its message from the event. `is_repeat`: it may have been sent before.
  virtual void on_copied(const broker::session&, const broker::delivery&, const broker::sequenced&,
                         bool /*is_repeat*/) {}
};

class session_store {
 public:
  struct shared_group {
    std::uint64_t cursor = 0;
    std::set<std::uint64_t> returned, members;
    bool diverted = false;
    std::uint64_t queued_through = 0;
  };
  class transition;
  template <class Value>
  using by_name = std::map<std::string, Value, std::less<>>;

  session_store() = default;
  explicit session_store(broker::state stored);
  session_store(const session_store&) = delete;
  session_store& operator=(const session_store&) = delete;
  [[nodiscard]] broker::state to_state() const;

  /// Ends what is due at `event.at`, then applies the batch. Writes the outcomes to `event`.
  void apply(broker::applied& event, store_observer& observer);

  /// When something is due next; 0 for never.
  [[nodiscard]] timestamp next_due() const;
  [[nodiscard]] const broker::lease* find_lease(std::uint64_t id) const;
  [[nodiscard]] const broker::lease* find_lease_of(std::string_view node) const;
  [[nodiscard]] const std::map<std::uint64_t, broker::lease>& leases() const { return leases_; }
  /// These find only sessions that are not parked.
  [[nodiscard]] const broker::session* find_session(std::string_view client_id) const;
  [[nodiscard]] const broker::session* find_session(std::uint64_t number) const;
  /// By the number of the session that it belongs to, the number of each companion.
  [[nodiscard]] const std::map<std::uint64_t, std::uint64_t>& companions() const { return companions_; }
  [[nodiscard]] const std::map<std::uint64_t, broker::session>& sessions() const { return sessions_; }
  [[nodiscard]] const by_name<shared_group>& groups() const { return groups_; }
  /// Those that are not rows.
  [[nodiscard]] const by_name<broker::sequenced>& retained() const { return retained_; }
  [[nodiscard]] const std::map<std::uint64_t, broker::sequenced>& served_wills() const { return served_wills_; }
  [[nodiscard]] std::uint64_t sequence() const { return sequence_; }
  [[nodiscard]] std::uint64_t epoch() const { return epoch_; }
  /// Nothing until the cluster has feature level 7.
  [[nodiscard]] const std::optional<broker::row_state>& rows() const { return rows_; }
  [[nodiscard]] std::uint16_t partition() const { return partition_; }
  [[nodiscard]] std::uint16_t partitions() const { return std::max<std::uint16_t>(partitions_, 1); }
  [[nodiscard]] const std::vector<std::uint16_t>& earlier_partitions() const { return earlier_partitions_; }
  [[nodiscard]] bool is_partitioned() const { return partition_ > 0 || partitions_ > 1; }
  /// Whether this partition has received that message of another one, or a later one.
  [[nodiscard]] bool has_received(std::uint64_t sequence) const;
  [[nodiscard]] std::uint64_t last_retained() const { return last_retained_; }
  [[nodiscard]] const broker::checkpoint& checkpoint() const { return checkpoint_; }
  /// An upper bound of the encoded size.
  [[nodiscard]] std::size_t used_bytes() const { return used_bytes_; }
  /// Whether the session gets only one delivery at a time, because deliveries take too much of the state or of its
  /// principal's quota.
  [[nodiscard]] bool is_throttled(const broker::session& session, std::size_t state_bytes_max) const;
  [[nodiscard]] bool can_retain(const broker::message& message, std::string_view quota,
                                const broker::batch& limits) const;

 private:
  /// Adds a session to the store and its indexes.
  broker::session& insert(broker::session stored);
  /// Removes a session that has no deadline and no shared subscription.
  void erase(broker::session& session);
  void charge(const std::string& quota, std::size_t size_bytes);
  void refund(const std::string& quota, std::size_t size_bytes);
  void charge(const broker::session& session, const broker::delivery& delivery);
  void refund(const broker::session& session, const broker::delivery& delivery);
  [[nodiscard]] bool is_within(std::string_view quota, std::size_t added_bytes, const broker::batch& limits) const;

  std::uint64_t sequence_ = 0, epoch_ = 0;
  broker::checkpoint checkpoint_;
  std::map<std::uint64_t, broker::lease> leases_;
  std::map<std::uint64_t, broker::session> sessions_;
  by_name<shared_group> groups_;
  by_name<broker::sequenced> retained_;
  std::map<std::uint64_t, broker::sequenced> served_wills_;
  std::optional<broker::row_state> rows_;
  std::uint16_t partition_ = 0, partitions_ = 0;
  std::vector<std::uint16_t> earlier_partitions_;
  std::vector<std::uint64_t> relayed_;
  std::uint64_t last_retained_ = 0;

  // Derived from the above.
  std::map<std::uint64_t, std::uint64_t> companions_;
  std::unordered_map<std::uint64_t, broker::session*> by_number_;
  std::unordered_map<std::string_view, broker::session*> by_client_id_;
  std::set<std::pair<timestamp, std::uint64_t>> session_deadlines_;
  std::set<std::pair<timestamp, std::string>> retained_deadlines_;
  by_name<std::size_t> bytes_by_quota_;  ///< without deliveries
  by_name<std::size_t> delivery_bytes_by_quota_;
  std::size_t used_bytes_ = 0;
  std::size_t delivery_bytes_ = 0;  ///< a part of `used_bytes_`
};

/// Of two deadlines, where 0 stands for never.
inline timestamp earlier_of(timestamp a, timestamp b) {
  return a == timestamp{} || b == timestamp{} ? std::max(a, b) : std::min(a, b);
}
/// When the will of a disconnected session is published, or else when the session ends.
timestamp deadline_of(const broker::session& session);
/// 0 for never.
timestamp expiry_of(const broker::sequenced& message);

/// Whether the subscription's messages wait while its client is away.
bool is_queued(const broker::session& session, const broker::subscription& subscription);
inline std::vector<std::uint32_t> identifiers_of(const broker::subscription& subscription) {
  return subscription.identifier == 0 ? std::vector<std::uint32_t>() : std::vector{subscription.identifier};
}
/// Whether its partition needs the matching messages of the others.
bool is_routed(const broker::session& session, const broker::subscription& subscription);
/// Whether a session or group has a queue in memory that a message with this sequence number belongs to.
template <class Owner>
bool is_in_memory_queue(const Owner& owner, std::uint64_t sequence) {
  return sequence > owner.cursor && (!owner.diverted || sequence <= owner.queued_through);
}
/// Whether a session or group is diverted, and no message can be left in its queue in memory.
template <class Owner>
bool is_spilled(const Owner& owner) {
  return owner.diverted && owner.queued_through <= owner.cursor;
}
/// Whether the log must keep the delivery's message.
inline bool needs_message(const broker::delivery& delivery) { return !delivery.released && !delivery.spilled; }
/// Whether a disconnected session can become a row once its queue is spilled.
bool is_parkable(const broker::session& session);

/// An event before the store has added its outcomes.
inline broker::applied before_outcomes(timestamp at, broker::batch operations) {
  return {at, std::move(operations), 0, {}, {}, false, 0, std::nullopt, {}};
}
/// Null for the events that only change read models.
broker::applied* applied_in(broker::event& event);
/// The kinds of events that applied_in() finds something in.
std::vector<std::uint16_t> applied_ordinals();

/// Calls `visit(message, origin)` for each message of a stored event, in order.
void for_each_message(const broker::applied& event,
                      const std::function<void(const broker::message&, const message_origin&)>& visit);

}  // namespace bv::mqtt
