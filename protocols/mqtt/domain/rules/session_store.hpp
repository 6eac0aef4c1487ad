// The replicated state of a tenant's broker. The aggregate applies each batch of operations to it, and every node with
// MQTT clients applies the same batches to a copy. The result depends only on the state and the event, so a change to
// these rules must keep the outcome of stored events.
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

#include "protocols/mqtt/domain/contracts/broker.hpp"
#include "protocols/mqtt/domain/packets/reason.hpp"

namespace bv::mqtt {

inline constexpr std::string_view broker_type = "bv_broker", broker_id = "main";
/// The clients of a node that commits no batch for this long count as disconnected.
inline constexpr duration lease_time = std::chrono::seconds{15};
/// Stored deliveries use the identifiers up to here, and those that only a connection knows use the rest.
inline constexpr std::uint16_t stored_packet_id_max = 32767;
/// A session can store this many packet identifiers of received QoS 2 messages even if the state is full.
inline constexpr std::size_t unreleased_guaranteed = 32;

struct message_origin {
  std::uint64_t sequence = 0;
  timestamp at;
  std::uint64_t sender = 0;
};

struct operation_result {
  reason code = reason::success;
  const broker::session* opened = nullptr;  ///< after a successful `open`
  bool resumed = false;
};

/// Is told each change while a batch is applied. Its arguments are valid until the store removes them.
class store_observer {
 public:
  virtual ~store_observer() = default;
  virtual void on_result(std::size_t /*operation*/, const operation_result&) {}
  virtual void on_message(const broker::message&, const message_origin&) {}
  virtual void on_session_created(const broker::session&) {}
  virtual void on_disconnected(const broker::session&, reason) {}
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
};

class session_store {
 public:
  struct shared_group {
    std::uint64_t cursor = 0;
    std::set<std::uint64_t> returned, members;
  };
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
  [[nodiscard]] bool has_leases() const { return !leases_.empty(); }
  [[nodiscard]] const broker::session* find_session(std::string_view client_id) const;
  [[nodiscard]] const std::map<std::uint64_t, broker::session>& sessions() const { return sessions_; }
  [[nodiscard]] const by_name<shared_group>& groups() const { return groups_; }
  [[nodiscard]] const by_name<broker::sequenced>& retained() const { return retained_; }
  [[nodiscard]] const std::map<std::uint64_t, broker::sequenced>& served_wills() const { return served_wills_; }
  [[nodiscard]] std::uint64_t sequence() const { return sequence_; }
  [[nodiscard]] const broker::checkpoint& checkpoint() const { return checkpoint_; }
  /// An upper bound of the encoded size.
  [[nodiscard]] std::size_t used_bytes() const { return used_bytes_; }
  /// Whether the session gets only one delivery at a time, because deliveries take too much of the state or of its
  /// principal's quota.
  [[nodiscard]] bool is_throttled(const broker::session& session, std::size_t state_bytes_max) const;
  [[nodiscard]] bool can_retain(const broker::message& message, std::string_view quota,
                                const broker::batch& limits) const;

 private:
  class transition;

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

  // Derived from the above.
  std::unordered_map<std::string_view, broker::session*> by_client_id_;
  std::set<std::pair<timestamp, std::uint64_t>> session_deadlines_;
  std::set<std::pair<timestamp, std::string>> retained_deadlines_;
  by_name<std::size_t> bytes_by_quota_;  ///< without deliveries
  by_name<std::size_t> delivery_bytes_by_quota_;
  std::size_t used_bytes_ = 0;
  std::size_t delivery_bytes_ = 0;  ///< a part of `used_bytes_`
};

/// When the will of a disconnected session is published, or else when the session ends.
timestamp deadline_of(const broker::session& session);
/// 0 for never.
timestamp expiry_of(const broker::sequenced& message);

broker::applied& applied_in(broker::event& event);

/// Calls `visit(message, origin)` for each message of a stored event, in order.
template <class Visit>
void for_each_message(const broker::applied& event, Visit visit) {
  auto sequence = event.sequence_before;
  auto will = event.wills.begin();
  const auto visit_wills = [&] {
    for (; will != event.wills.end() && will->sequence == sequence + 1; ++will)
      visit(will->message, message_origin{++sequence, event.at, will->sender});
  };
  auto rejected = event.rejected.begin();
  for (std::size_t index = 0; index < event.batch.operations.size(); ++index) {
    const auto& operation = event.batch.operations[index];
    const auto* send = std::get_if<broker::send>(&operation.action);
    if (rejected != event.rejected.end() && *rejected == index) {
      ++rejected;
    } else if (send && !send->message.topic.empty()) {
      visit_wills();
      visit(send->message, message_origin{++sequence, event.at, operation.session});
    }
  }
  visit_wills();
}

}  // namespace bv::mqtt
