// The operations of feature level 7, as far as they change the memory. decision.cpp changes the rows.
//
//   queue in memory ── divert ──▶ new messages are stored ── spill ──▶ all are stored ── park ──▶ the session is a row
//          ▲                                                                  │     ◀── restore ──
//          └──────────────────────── fetch, until none is left ───────────────┘
#include <algorithm>

#include "base/assert.hpp"
#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"
#include "protocols/mqtt/domain/rules/transition.hpp"

namespace bv::mqtt {
namespace {

/// For a node whose copy was behind.
constexpr reason outdated = reason::unspecified_error;

template <class Owner>
reason start_diversion(Owner& owner, std::uint64_t sequence) {
  if (owner.diverted) return outdated;
  owner.diverted = true;
  owner.queued_through = sequence;
  return reason::success;
}

/// A node fetches only when the queue in memory is empty.
template <class Owner>
void end_fetch(Owner& owner, const broker::fetch& action, std::uint64_t sequence) {
  owner.cursor = sequence;
  owner.queued_through = 0;
  owner.diverted = !action.exhausted;
}

}  // namespace

void session_store::transition::enable_rows() {
  store_.rows_.emplace();
  store_.partition_ = event_.partition;
  if (event_.partition != main_partition)
    store_.sequence_ = store_.epoch_ = store_.checkpoint_.sequence = first_number_of(event_.partition);
  // The retained messages leave the state, so a delivery of one could not be repeated. It is offered again instead.
  for (auto& [number, session] : store_.sessions_)
    for (auto& subscription : session.subscriptions) {
      const auto is_pending = [&](const broker::delivery& delivery) {
        return !delivery.retained_topic.empty() && matches(subscription.filter, delivery.retained_topic);
      };
      if (subscription.served || std::ranges::none_of(session.deliveries, is_pending)) continue;
      store_.refund(session.quota, std::exchange(subscription.retained_after, {}).size());
      subscription.retained_through = store_.sequence_;
    }
}

void session_store::transition::forget(const broker::forget_retained& action) {
  while (!store_.retained_.empty() && store_.retained_.begin()->first <= action.through)
    remove_retained(std::string(store_.retained_.begin()->first));
}

reason session_store::transition::divert(broker::session* session, const broker::divert& action) {
  if (const auto group = store_.groups_.find(action.group); group != store_.groups_.end())
    return start_diversion(group->second, store_.sequence_);
  if (!session || !session->persistent) return outdated;
  const auto code = start_diversion(*session, store_.sequence_);
  observer_.on_queue_moved(*session);
  return code;
}

/// The decision has checked it.
reason session_store::transition::spill(broker::session* session, const broker::spill& action) {
  if (const auto group = store_.groups_.find(action.group); group != store_.groups_.end()) {
    group->second.queued_through = action.remaining_through;
    for (const auto& entry : action.entries) group->second.returned.erase(entry.message.sequence);
    observer_.on_group_spilled(action);
    return reason::success;
  }
  BV_ASSERT(session && session->diverted, "the queue of an MQTT session that is not diverted was spilled");
  session->queued_through = action.remaining_through;
  for (const auto& entry : action.entries)
    if (const auto delivery =
            std::ranges::find(session->deliveries, entry.delivery.packet_id, &broker::delivery::packet_id);
        delivery != session->deliveries.end()) {
      store_.refund(*session, *delivery);
      delivery->spilled = true;
      delivery->group = delivery->retained_topic = {};
      store_.charge(*session, *delivery);
    }
  observer_.on_queue_moved(*session);
  return reason::success;
}

void session_store::transition::add_copies(broker::session& session, const std::vector<broker::entry>& entries) {
  for (const auto& [message, wanted] : entries) {
    const auto sequence = message.message.topic.empty() ? 0 : ++store_.sequence_;
    if (wanted.packet_id == 0) {
      auto delivery = wanted;
      delivery.sequence = sequence;
      observer_.on_copied(session, store_delivery(session, std::move(delivery)), message, false);
    } else if (const auto earlier =
                   std::ranges::find(session.deliveries, wanted.packet_id, &broker::delivery::packet_id);
               earlier != session.deliveries.end()) {
      earlier->sequence = sequence;
      earlier->spilled = false;
      observer_.on_copied(session, *earlier, message, true);
    }
  }
}

reason session_store::transition::fetch(broker::session* session, const broker::fetch& action) {
  if (const auto found = store_.groups_.find(action.group); found != store_.groups_.end()) {
    for (const auto& [copy, delivery] : action.entries) {
      found->second.returned.insert(++store_.sequence_);
      observer_.on_message(copy.message, {store_.sequence_, copy.at, copy.sender, 0, {}, true, action.group});
    }
    end_fetch(found->second, action, store_.sequence_);
    return reason::success;
  }
  BV_ASSERT(session && session->diverted, "an MQTT session that is not diverted has fetched messages");
  add_copies(*session, action.entries);
  end_fetch(*session, action, store_.sequence_);
  observer_.on_cursor_moved(*session);
  return reason::success;
}

reason session_store::transition::on(broker::session& session, const broker::offer& action) {
  add_copies(session, action.entries);
  return reason::success;
}

reason session_store::transition::park(broker::session* session) {
  if (!session || session->lease != 0 || !is_spilled(*session) || !is_parkable(*session) ||
      std::ranges::any_of(session->deliveries, needs_message))
    return outdated;
  store_.session_deadlines_.erase({deadline_of(*session), session->number});
  observer_.on_parked(*session);
  store_.erase(*session);
  return reason::success;
}

void session_store::transition::restore(const broker::restore& action) {
  BV_ASSERT(!store_.find_session(action.session.client_id), "an MQTT session is both parked and in memory");
  auto& session = store_.insert(action.session);
  observer_.on_restored(session);
  schedule(session);
}

/// The decision has left out those that were received before.
void session_store::transition::receive(const broker::relayed& action) {
  const auto& original = action.message;
  const auto source = partition_of(original.sequence);
  if (store_.relayed_.size() <= source) store_.relayed_.resize(source + 1U);
  store_.relayed_[source] = original.sequence;
  publish(original.message, {0, original.at, original.sender, original.sequence, original.quota});
}

void session_store::transition::repartition(const broker::repartition& action) {
  // Before the first session, no partition needs to be searched. With several, main cannot know.
  if (store_.epoch_ > 0 || store_.partitions() > 1) store_.earlier_partitions_.push_back(store_.partitions());
  store_.partitions_ = action.count;
}

}  // namespace bv::mqtt
