// Messages on their way to persistent sessions and to members of shared subscriptions. A delivery is stored with
// its packet identifier, so any node can repeat it (MQTT 5, sections 4.3, 4.4 and 4.8.2).
#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"
#include "protocols/mqtt/domain/rules/transition.hpp"

namespace bv::mqtt {

/// Nodes assign far fewer deliveries to a session than there are identifiers.
const broker::delivery& session_store::transition::store_delivery(broker::session& session, broker::delivery delivery) {
  if (!eager_ids.contains(delivery.packet_id)) {
    do {
      session.last_packet_id = (session.companion_of != 0 ? companion_ids : assigned_ids).after(session.last_packet_id);
    } while (std::ranges::count(session.deliveries, session.last_packet_id, &broker::delivery::packet_id) > 0);
    delivery.packet_id = session.last_packet_id;
  }
  store_.charge(session, delivery);
  return session.deliveries.emplace_back(std::move(delivery));
}

void session_store::transition::add_delivery(broker::session& session, broker::delivery delivery) {
  if (delivery.qos == 0) return observer_.on_assigned(session, delivery);
  const auto& stored = store_delivery(session, std::move(delivery));
  observer_.on_assigned(session, stored);
}

void session_store::transition::return_shared(broker::session& session) {
  std::erase_if(session.deliveries, [&](const broker::delivery& delivery) {
    const auto group = store_.groups_.find(delivery.group);
    if (group == store_.groups_.end() || delivery.qos != 1) return false;
    const bool returned = !mutated("mqtt-shared-message-not-returned");
    if (returned) group->second.returned.insert(delivery.sequence);
    store_.refund(session, delivery);
    observer_.on_delivery_ended(session, delivery, returned);
    return true;
  });
}

reason session_store::transition::on(broker::session& session, const broker::assign& action) {
  const auto last = session.diverted ? session.queued_through : UINT64_MAX;  // later ones may have been spilled
  for (const auto& delivery : action.deliveries) {
    if (delivery.sequence > last) continue;
    const auto retained = store_.retained_.find(delivery.retained_topic);
    const bool replaced = retained == store_.retained_.end() || retained->second.sequence != delivery.sequence;
    if (delivery.retained_topic.empty() || !replaced) add_delivery(session, delivery);
  }
  session.cursor = std::max(session.cursor, std::min(action.cursor, last));
  observer_.on_cursor_moved(session);
  return reason::success;
}

/// `member` is null if it has disconnected since the assignment was proposed.
reason session_store::transition::on(broker::session* member, const broker::assign_shared& action) {
  const auto& delivery = action.delivery;
  const auto found = store_.groups_.find(delivery.group);
  if (found == store_.groups_.end()) return reason::no_subscription_existed;
  auto& group = found->second;
  // While the dispatching node changes, two nodes may propose the same message.
  if (!is_in_memory_queue(group, delivery.sequence) && group.returned.erase(delivery.sequence) == 0)
    return reason::success;
  group.cursor = std::max(group.cursor, delivery.sequence);
  if (member && group.members.contains(member->number))
    add_delivery(*member, delivery);
  else
    group.returned.insert(delivery.sequence);
  return reason::success;
}

reason session_store::transition::on(broker::session& session, const broker::acknowledge& action) {
  auto ids = action.packet_ids;
  std::ranges::sort(ids);
  std::erase_if(session.deliveries, [&](const broker::delivery& delivery) {
    if (!std::ranges::binary_search(ids, delivery.packet_id)) return false;
    store_.refund(session, delivery);
    observer_.on_delivery_ended(session, delivery, false);
    return true;
  });
  return reason::success;
}

reason session_store::transition::on(broker::session& session, const broker::receive& action) {
  const auto delivery = std::ranges::find(session.deliveries, action.packet_id, &broker::delivery::packet_id);
  if (delivery == session.deliveries.end()) return reason::packet_id_not_found;
  delivery->released = !mutated("mqtt-pubrec-not-stored");
  return reason::success;
}

reason session_store::transition::trim(const broker::trim_group& action) {
  const auto found = store_.groups_.find(action.filter);
  if (found == store_.groups_.end()) return reason::no_subscription_existed;
  auto& group = found->second;
  group.cursor = std::max(group.cursor, action.through);
  group.returned.erase(group.returned.begin(), group.returned.upper_bound(action.through));
  observer_.on_group_trimmed(action.filter, action.through);
  return reason::success;
}

}  // namespace bv::mqtt
