#include "protocols/mqtt/domain/rules/session_store.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"

namespace bv::mqtt {

timestamp deadline_of(const broker::session& session) {
  const auto seconds = std::min(session.expiry_seconds, session.will ? session.will->delay_seconds : UINT32_MAX);
  return session.changed_at + std::chrono::seconds{seconds};
}

timestamp expiry_of(const broker::sequenced& message) {
  const auto seconds = message.message.lifetime_seconds;
  return seconds == 0 ? timestamp{} : message.at + std::chrono::seconds{seconds};
}

bool is_queued(const broker::session& session, const broker::subscription& subscription) {
  return session.persistent && subscription.qos > 0 && !subscription.served && !is_shared(subscription.filter);
}

bool is_routed(const broker::session& session, const broker::subscription& subscription) {
  return is_shared(subscription.filter) || is_queued(session, subscription);
}

bool is_parkable(const broker::session& session) {
  const auto is_of_group = [](const broker::subscription& subscription) { return is_shared(subscription.filter); };
  return session.persistent && !session.has_companion && session.companion_of == 0 &&
         std::ranges::none_of(session.subscriptions, is_of_group);
}

broker::applied* applied_in(broker::event& event) {
  if (auto* const fired = std::get_if<broker::timer_fired>(&event)) return &fired->result;
  if (auto* const published = std::get_if<broker::published>(&event)) return &published->result;
  return std::get_if<broker::applied>(&event);
}

std::vector<std::uint16_t> applied_ordinals() {
  return {ordinal_of<broker::applied>(), ordinal_of<broker::timer_fired>(), ordinal_of<broker::published>()};
}

void for_each_message(const broker::applied& event,
                      const std::function<void(const broker::message&, const message_origin&)>& visit) {
  auto sequence = event.sequence_before;
  auto will = event.wills.begin();
  const auto visit_wills = [&] {
    for (; will != event.wills.end() && will->sequence == sequence + 1; ++will)
      visit(will->message, {++sequence, event.at, will->sender, 0, will->quota});
  };
  const auto visit_next = [&](const broker::message& message, message_origin origin) {
    if (message.topic.empty()) return;
    visit_wills();
    origin.sequence = ++sequence;
    visit(message, origin);
  };
  const auto visit_copies = [&](const std::vector<broker::entry>& entries, std::string_view group) {
    for (const auto& [copy, delivery] : entries)
      visit_next(copy.message, {0, copy.at, copy.sender, 0, {}, true, group});
  };
  auto rejected = event.rejected.begin();
  for (std::size_t index = 0; index < event.batch.operations.size(); ++index) {
    const auto& operation = event.batch.operations[index];
    if (rejected != event.rejected.end() && *rejected == index) {
      ++rejected;
    } else if (const auto* const send = std::get_if<broker::send>(&operation.action)) {
      visit_next(send->message, {0, event.at, operation.session, 0, send->quota});
    } else if (const auto* const relayed = std::get_if<broker::relayed>(&operation.action)) {
      const auto& original = relayed->message;
      visit_next(original.message, {0, original.at, original.sender, original.sequence, original.quota});
    } else if (const auto* const fetch = std::get_if<broker::fetch>(&operation.action)) {
      visit_copies(fetch->entries, fetch->group);
    } else if (const auto* const offer = std::get_if<broker::offer>(&operation.action)) {
      visit_copies(offer->entries, {});
    }
  }
  visit_wills();
}

session_store::session_store(broker::state stored)
    : sequence_(stored.sequence),
      epoch_(stored.epoch),
      checkpoint_(stored.checkpoint),
      rows_(std::move(stored.rows)),
      partition_(stored.partition),
      partitions_(stored.partitions),
      earlier_partitions_(std::move(stored.earlier_partitions)),
      relayed_(std::move(stored.relayed)),
      last_retained_(stored.last_retained) {
  for (auto& lease : stored.leases) leases_[lease.id] = std::move(lease);
  for (const auto& group : stored.groups)
    groups_[group.filter] = {
        group.cursor, {group.returned.begin(), group.returned.end()}, {}, group.diverted, group.queued_through};
  for (auto& message : stored.retained) {
    charge(message.quota, size_bytes(message));
    if (expiry_of(message) != timestamp{}) retained_deadlines_.emplace(expiry_of(message), message.message.topic);
    auto& entry = retained_[message.message.topic];
    entry = std::move(message);
  }
  for (auto& will : stored.served_wills) {
    charge(will.quota, size_bytes(will));
    served_wills_[will.sequence] = std::move(will);
  }
  for (auto& each : stored.sessions)
    if (const auto& session = insert(std::move(each)); session.lease == 0)
      session_deadlines_.emplace(deadline_of(session), session.number);
}

broker::session& session_store::insert(broker::session stored) {
  auto& session = sessions_[stored.number];
  BV_ASSERT(session.number == 0, "two MQTT sessions have one number");
  session = std::move(stored);
  by_number_[session.number] = &session;
  if (session.companion_of != 0)
    companions_[session.companion_of] = session.number;
  else
    by_client_id_[session.client_id] = &session;
  charge(session.quota, size_bytes(session));
  for (const auto& delivery : session.deliveries) charge(session, delivery);
  for (const auto& subscription : session.subscriptions)
    if (is_shared(subscription.filter)) groups_[subscription.filter].members.insert(session.number);
  return session;
}

void session_store::erase(broker::session& session) {
  for (const auto& delivery : session.deliveries) refund(session, delivery);
  refund(session.quota, size_bytes(session));
  if (session.companion_of != 0)
    companions_.erase(session.companion_of);
  else
    by_client_id_.erase(session.client_id);
  by_number_.erase(session.number);
  sessions_.erase(std::uint64_t{session.number});
}

broker::state session_store::to_state() const {
  broker::state state{.sequence = sequence_,
                      .epoch = epoch_,
                      .checkpoint = checkpoint_,
                      .partitions = partitions_,
                      .earlier_partitions = earlier_partitions_,
                      .partition = partition_,
                      .rows = rows_,
                      .relayed = relayed_,
                      .last_retained = last_retained_};
  for (const auto& [id, lease] : leases_) state.leases.push_back(lease);
  for (const auto& [number, session] : sessions_) state.sessions.push_back(session);
  for (const auto& [filter, group] : groups_)
    state.groups.push_back(
        {filter, group.cursor, {group.returned.begin(), group.returned.end()}, group.diverted, group.queued_through});
  for (const auto& [topic, message] : retained_) state.retained.push_back(message);
  for (const auto& [sequence, will] : served_wills_) state.served_wills.push_back(will);
  return state;
}

timestamp session_store::next_due() const {
  timestamp next;
  const auto consider = [&](timestamp due) { next = earlier_of(next, due); };
  for (const auto& [id, lease] : leases_) consider(lease.expires_at);
  if (!session_deadlines_.empty()) consider(session_deadlines_.begin()->first);
  if (!retained_deadlines_.empty()) consider(retained_deadlines_.begin()->first);
  return next;
}

const broker::lease* session_store::find_lease(std::uint64_t id) const {
  const auto found = leases_.find(id);
  return found == leases_.end() ? nullptr : &found->second;
}

const broker::lease* session_store::find_lease_of(std::string_view node) const {
  for (const auto& [id, lease] : leases_)
    if (lease.node == node) return &lease;
  return nullptr;
}

const broker::session* session_store::find_session(std::string_view client_id) const {
  const auto found = by_client_id_.find(client_id);
  return found == by_client_id_.end() ? nullptr : found->second;
}

const broker::session* session_store::find_session(std::uint64_t number) const {
  const auto found = by_number_.find(number);
  return found == by_number_.end() ? nullptr : found->second;
}

bool session_store::has_received(std::uint64_t sequence) const {
  const auto source = partition_of(sequence);
  return source < relayed_.size() && relayed_[source] >= sequence;
}

void session_store::charge(const std::string& quota, std::size_t size_bytes) {
  used_bytes_ += size_bytes;
  if (!quota.empty() && size_bytes > 0) bytes_by_quota_[quota] += size_bytes;
}

void session_store::refund(const std::string& quota, std::size_t size_bytes) {
  BV_ASSERT(used_bytes_ >= size_bytes, "the MQTT broker has refunded more than it charged");
  used_bytes_ -= size_bytes;
  if (quota.empty() || size_bytes == 0) return;
  auto& used = bytes_by_quota_.at(quota);
  used -= size_bytes;
  if (used == 0) bytes_by_quota_.erase(quota);
}

void session_store::charge(const broker::session& session, const broker::delivery& delivery) {
  const auto size = size_bytes(delivery);
  used_bytes_ += size;
  delivery_bytes_ += size;
  if (!session.quota.empty()) delivery_bytes_by_quota_[session.quota] += size;
}

void session_store::refund(const broker::session& session, const broker::delivery& delivery) {
  const auto size = size_bytes(delivery);
  used_bytes_ -= size;
  delivery_bytes_ -= size;
  if (session.quota.empty()) return;
  auto& used = delivery_bytes_by_quota_.at(session.quota);
  used -= size;
  if (used == 0) delivery_bytes_by_quota_.erase(session.quota);
}

bool session_store::is_throttled(const broker::session& session, std::size_t state_bytes_max) const {
  const auto used = delivery_bytes_by_quota_.find(session.quota);
  return used_bytes_ > state_bytes_max + delivery_allowance(state_bytes_max) ||
         (used != delivery_bytes_by_quota_.end() && used->second >= quota_bytes_limit);
}

bool session_store::is_within(std::string_view quota, std::size_t added_bytes, const broker::batch& limits) const {
  const auto used = bytes_by_quota_.find(quota);
  return quota.empty() || (used == bytes_by_quota_.end() ? 0 : used->second) + added_bytes <= limits.quota_bytes;
}

bool session_store::can_retain(const broker::message& message, std::string_view quota,
                               const broker::batch& limits) const {
  if (message.payload.empty()) return true;
  const auto needed = size_bytes(message) + quota.size();
  const auto old = retained_.find(message.topic);
  const auto freed = old == retained_.end() ? 0 : std::min(needed, size_bytes(old->second));
  const auto added_to_quota = freed > 0 && old->second.quota == quota ? needed - freed : needed;
  return (needed == freed || used_bytes_ + needed - freed <= limits.state_bytes_max) &&
         (added_to_quota == 0 || is_within(quota, added_to_quota, limits));
}

}  // namespace bv::mqtt
