#include "protocols/mqtt/domain/rules/transition.hpp"

#include <algorithm>
#include <tuple>

#include "base/mutation.hpp"
#include "base/overloaded.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"

namespace bv::mqtt {

void session_store::apply(broker::applied& event, store_observer& observer) {
  transition change(*this, event, observer);
  change.begin();
  change.take_row_state();  // first, so that an observer sees what earlier operations have added to the rows
  for (const auto& operation : event.batch.operations) change.step(operation);
}

void session_store::transition::begin() {
  if (event_.enables_rows) enable_rows();
  event_.sequence_before = store_.sequence_;
  event_.rejected.clear();
  event_.wills.clear();
  if (event_.batch.lease != 0) renew_lease();
  end_what_is_due();
}

operation_result session_store::transition::step(const broker::operation& operation) {
  const auto result = perform(operation);
  if (is_failure(result.code)) event_.rejected.push_back(steps_);
  ++steps_;
  if (!operation.added) observer_.on_result(results_++, result);
  return result;
}

void session_store::transition::take_row_state() {
  if (event_.rows) store_.rows_ = event_.rows;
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
    if (store_.rows_)
      store_.session_deadlines_.emplace(deadline_of(session), session.number);
    else
      schedule(session);
  }
}

void session_store::transition::end_what_is_due() {
  for (auto next = store_.leases_.begin(); next != store_.leases_.end();)
    if (const auto& lease = (next++)->second; lease.expires_at <= event_.at) end_lease(lease.id);
  auto& sessions = store_.session_deadlines_;
  // Wills and ended sessions change rows, and an event must stay small. The timer continues at once.
  constexpr std::size_t due_bytes_max = std::size_t{256} << 10U;
  for (std::size_t size = 0; !sessions.empty() && sessions.begin()->first <= event_.at && size < due_bytes_max;) {
    auto& session = store_.sessions_.at(sessions.begin()->second);
    if (store_.rows_) size += 1024 + size_bytes(session);
    sessions.erase(sessions.begin());
    schedule(session);
  }
  auto& retained = store_.retained_deadlines_;
  while (!retained.empty() && retained.begin()->first <= event_.at)
    remove_retained(std::string(retained.begin()->second));
}

operation_result session_store::transition::perform(const broker::operation& operation) {
  const auto found = store_.by_number_.find(operation.session);
  auto* const named = found == store_.by_number_.end() ? nullptr : found->second;
  auto* const current = named && named->epoch == operation.epoch ? named : nullptr;
  auto* const connected = current && current->lease != 0 ? current : nullptr;
  const auto act = overloaded{
      [&](const broker::open& action) { return open(action); },
      [&](const broker::send& action) {
        const auto code = connected || operation.session == 0 ? on(connected, action) : reason::session_taken_over;
        return operation_result{.code = code, .number = store_.sequence_};
      },
      [&](const broker::accompany&) {
        if (!connected) return operation_result{reason::session_taken_over};
        connected->has_companion = true;
        connected->replaces_lost = false;
        return operation_result{.number = ++store_.epoch_};
      },
      [&](const broker::assign_shared& action) { return on(connected, action); },
      [&](const broker::discard&) { named ? discard(*named) : void(); },
      [&](const broker::end&) { named ? end_session(*named, reason::administrative_action) : void(); },
      [&](const broker::trim_group& action) { return trim(action); },
      [&](const broker::confirm_will& action) {
        if (const auto will = store_.served_wills_.extract(action.sequence))
          store_.refund(will.mapped().quota, size_bytes(will.mapped()));
      },
      [&](const broker::checkpoint& action) {
        // The messages of one event have the same offset.
        auto& stored = store_.checkpoint_;
        if (std::tie(action.offset, action.sequence) > std::tie(stored.offset, stored.sequence)) stored = action;
      },
      [&](const broker::divert& action) { return divert(current, action); },
      [&](const broker::spill& action) { return spill(current, action); },
      [&](const broker::fetch& action) {
        return operation_result{.code = fetch(connected, action), .number = action.entries.size()};
      },
      [&](const broker::park&) { return park(current); },
      [&](const broker::restore& action) { restore(action); },
      [&](const broker::relayed& action) { receive(action); },
      [&](const broker::reject& action) { return static_cast<reason>(action.code); },
      [&](const broker::repartition& action) { repartition(action); },
      [&](const broker::forget_retained& action) { forget(action); },
      [&](const auto& action) { return connected ? on(*connected, action) : reason::session_taken_over; }};
  return std::visit(
      [&](const auto& action) -> operation_result {
        if constexpr (std::is_void_v<decltype(act(action))>)
          return act(action), operation_result{};
        else
          return {act(action)};
      },
      operation.action);
}

void session_store::transition::publish(const broker::message& message, message_origin origin) {
  origin.sequence = ++store_.sequence_;
  if (message.retain && store_.rows_ && origin.relayed_from == 0) store_.last_retained_ = origin.sequence;
  if (message.retain) remove_retained(message.topic);
  if (message.retain && !message.payload.empty() && !store_.rows_) {
    auto& kept = store_.retained_[message.topic];
    kept = {message, origin.sequence, origin.at, origin.sender, std::string(origin.quota)};
    store_.charge(kept.quota, size_bytes(kept));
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
  if (message.retain && !store_.rows_ && !store_.can_retain(message, quota, event_.batch))
    return reason::quota_exceeded;
  if (sender && action.packet_id != 0) {
    if (sender->unreleased.size() >= unreleased_guaranteed && !has_room(quota, 2, false)) return reason::quota_exceeded;
    if (message.topic.empty()) ++sender->qos2_count;
    sender->replaces_lost = false;
    if (!mutated("mqtt-packet-id-not-stored")) {
      sender->unreleased.push_back(action.packet_id);
      store_.charge(sender->quota, 2);
    }
  }
  if (!message.topic.empty()) publish(message, {0, event_.at, sender ? sender->number : 0, 0, quota});
  return reason::success;
}

reason session_store::transition::on(broker::session& session, const broker::release& action) {
  const auto removed = std::erase(session.unreleased, action.packet_id);
  store_.refund(session.quota, 2 * removed);
  return removed > 0 ? reason::success : reason::packet_id_not_found;
}

}  // namespace bv::mqtt
