#include "protocols/mqtt/domain/rules/transition.hpp"

#include <algorithm>
#include <tuple>

#include "base/mutation.hpp"
#include "base/overloaded.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"

namespace bv::mqtt {

void session_store::apply(broker::applied& event, store_observer& observer) {
  transition(*this, event, observer).run();
}

void session_store::transition::run() {
  event_.sequence_before = store_.sequence_;
  event_.rejected.clear();
  event_.wills.clear();
  if (event_.batch.lease != 0) renew_lease();
  end_what_is_due();
  std::uint32_t index = 0;
  for (const auto& operation : event_.batch.operations) {
    const auto result = perform(operation);
    if (is_failure(result.code)) event_.rejected.push_back(index);
    observer_.on_result(index++, result);
  }
}

bool session_store::transition::has_room(std::string_view quota, std::size_t size_bytes, bool persistent) const {
  const std::size_t limit = event_.batch.state_bytes_max;
  // The reserve begins above the deliveries, which would otherwise fill it before they are throttled.
  const auto reserve = limit / 8 + std::min(store_.delivery_bytes_, delivery_allowance(limit));
  return store_.used_bytes_ + size_bytes <= limit + (persistent ? 0 : reserve) &&
         store_.is_within(quota, size_bytes, event_.batch);
}

void session_store::transition::renew_lease() {
  const auto& batch = event_.batch;
  // The node has restarted, or has given up its connections.
  if (const auto* const earlier = batch.number == 1 ? store_.find_lease_of(batch.node) : nullptr)
    end_lease(earlier->id);
  store_.leases_[batch.lease] = {batch.lease, batch.node, batch.number, event_.at + lease_time};
}

void session_store::transition::end_lease(std::uint64_t id) {
  store_.leases_.erase(id);
  for (auto next = store_.sessions_.begin(); next != store_.sessions_.end();) {
    auto& session = (next++)->second;
    if (session.lease != id) continue;
    if (mutated("mqtt-will-lost-with-node")) drop_will(session);
    disconnect(session, reason::server_unavailable);
    schedule(session);
  }
}

void session_store::transition::end_what_is_due() {
  for (auto next = store_.leases_.begin(); next != store_.leases_.end();)
    if (const auto& lease = (next++)->second; lease.expires_at <= event_.at) end_lease(lease.id);
  auto& sessions = store_.session_deadlines_;
  while (!sessions.empty() && sessions.begin()->first <= event_.at) {
    auto& session = store_.sessions_.at(sessions.begin()->second);
    sessions.erase(sessions.begin());
    schedule(session);
  }
  auto& retained = store_.retained_deadlines_;
  while (!retained.empty() && retained.begin()->first <= event_.at)
    remove_retained(std::string(retained.begin()->second));
}

operation_result session_store::transition::perform(const broker::operation& operation) {
  const auto found = store_.sessions_.find(operation.session);
  auto* const named = found == store_.sessions_.end() ? nullptr : &found->second;
  auto* const connected = named && named->epoch == operation.epoch && named->lease != 0 ? named : nullptr;
  const auto act =
      overloaded{[&](const broker::open& action) { return open(action); },
                 [&](const broker::send& action) -> operation_result {
                   return {connected || operation.session == 0 ? on(connected, action) : reason::session_taken_over};
                 },
                 [&](const broker::assign_shared& action) -> operation_result { return {on(connected, action)}; },
                 [&](const broker::discard&) -> operation_result {
                   if (named) discard(*named);
                   return {};
                 },
                 [&](const broker::trim_group& action) -> operation_result { return {trim(action)}; },
                 [&](const broker::confirm_will& action) -> operation_result {
                   if (const auto will = store_.served_wills_.extract(action.sequence))
                     store_.refund(will.mapped().quota, size_bytes(will.mapped()));
                   return {};
                 },
                 [&](const broker::checkpoint& action) -> operation_result {
                   // The messages of one event have the same offset.
                   auto& stored = store_.checkpoint_;
                   if (std::tie(action.offset, action.sequence) > std::tie(stored.offset, stored.sequence))
                     stored = action;
                   return {};
                 },
                 [&](const auto& action) -> operation_result {
                   return {connected ? on(*connected, action) : reason::session_taken_over};
                 }};
  return std::visit(act, operation.action);
}

void session_store::transition::publish(const broker::message& message, std::uint64_t sender,
                                        const std::string& quota) {
  const message_origin origin{++store_.sequence_, event_.at, sender};
  if (message.retain) remove_retained(message.topic);
  if (message.retain && !message.payload.empty()) {
    const auto& kept = store_.retained_[message.topic] = {message, origin.sequence, origin.at, sender, quota};
    store_.charge(quota, size_bytes(kept));
    if (message.lifetime_seconds > 0) store_.retained_deadlines_.emplace(expiry_of(kept), message.topic);
  }
  observer_.on_message(message, origin);
}

void session_store::transition::remove_retained(const std::string& topic) {
  const auto found = store_.retained_.find(topic);
  if (found == store_.retained_.end()) return;
  store_.refund(found->second.quota, size_bytes(found->second));
  store_.retained_deadlines_.erase({expiry_of(found->second), topic});
  store_.retained_.erase(found);
}

reason session_store::transition::on(broker::session* sender, const broker::send& action) {
  const auto& message = action.message;
  const auto quota = sender ? sender->quota : std::string();
  if (message.retain && !store_.can_retain(message, quota, event_.batch)) return reason::quota_exceeded;
  if (sender && action.packet_id != 0) {
    if (sender->unreleased.size() >= unreleased_guaranteed && !has_room(quota, 2, false)) return reason::quota_exceeded;
    if (message.topic.empty()) ++sender->qos2_count;
    sender->replaces_lost = false;
    if (!mutated("mqtt-packet-id-not-stored")) {
      sender->unreleased.push_back(action.packet_id);
      store_.charge(sender->quota, 2);
    }
  }
  if (!message.topic.empty()) publish(message, sender ? sender->number : 0, quota);
  return reason::success;
}

reason session_store::transition::on(broker::session& session, const broker::release& action) {
  const auto removed = std::erase(session.unreleased, action.packet_id);
  store_.refund(session.quota, 2 * removed);
  return removed > 0 ? reason::success : reason::packet_id_not_found;
}

}  // namespace bv::mqtt
