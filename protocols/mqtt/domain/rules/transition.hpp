#pragma once

#include "protocols/mqtt/domain/rules/session_store.hpp"

namespace bv::mqtt {

/// Applies one event to the store. Its steps are public for the decision, which chooses each operation after the one before.
class session_store::transition {
 public:
  transition(session_store& store, broker::applied& event, store_observer& observer)
      : store_(store), event_(event), observer_(observer) {}

  /// Renews the lease, and ends what is due.
  void begin();
  /// Applies the event's next operation.
  operation_result step(const broker::operation& operation);
  /// No operation depends on it.
  void take_row_state();

  /// What exists, or ends with its connection, may use a reserve, so that clients can connect when the state is full.
  [[nodiscard]] bool has_room(std::string_view quota, std::size_t size_bytes, bool persistent) const;

 private:
  // transition.cpp: leases, timers and messages
  void renew_lease();
  void end_lease(std::uint64_t id);
  void end_what_is_due();
  operation_result perform(const broker::operation& operation);
  void publish(const broker::message& message, message_origin origin);
  void remove_retained(const std::string& topic);
  reason on(broker::session* sender, const broker::send& action);
  reason on(broker::session& session, const broker::release& action);

  // transition_sessions.cpp
  operation_result open(const broker::open& action);
  broker::session* find_earlier(const broker::open& action);
  reason check_takeover(broker::session& previous, const broker::open& action) const;
  broker::session& create_session(const broker::open& action);
  void disconnect(broker::session& session, reason why);
  void schedule(broker::session& session);
  void publish_will(broker::session& session);
  void drop_will(broker::session& session);
  void end_session(broker::session& session, reason why);
  void discard(broker::session& session);
  reason on(broker::session& session, const broker::close& action);
  reason on(broker::session& session, const broker::add_subscription& action);
  reason on(broker::session& session, const broker::remove_subscription& action);
  reason on(broker::session& session, const broker::advance& action);

  // transition_deliveries.cpp
  const broker::delivery& store_delivery(broker::session& session, broker::delivery delivery);
  void add_delivery(broker::session& session, broker::delivery delivery);
  /// Gives the unacknowledged QoS 1 messages of shared subscriptions back to their groups.
  void return_shared(broker::session& session);
  reason on(broker::session& session, const broker::assign& action);
  reason on(broker::session* member, const broker::assign_shared& action);
  reason on(broker::session& session, const broker::acknowledge& action);
  reason on(broker::session& session, const broker::receive& action);
  reason trim(const broker::trim_group& action);

  // transition_rows.cpp
  void enable_rows();
  void add_copies(broker::session& session, const std::vector<broker::entry>& entries);
  /// `session` is null if its epoch has changed, and for a group.
  reason divert(broker::session* session, const broker::divert& action);
  reason spill(broker::session* session, const broker::spill& action);
  reason fetch(broker::session* session, const broker::fetch& action);
  reason park(broker::session* session);
  reason on(broker::session& session, const broker::offer& action);
  void restore(const broker::restore& action);
  void receive(const broker::relayed& action);
  void repartition(const broker::repartition& action);
  void forget(const broker::forget_retained& action);

  session_store& store_;
  broker::applied& event_;
  store_observer& observer_;
  std::uint32_t steps_ = 0, results_ = 0;
};

}  // namespace bv::mqtt
