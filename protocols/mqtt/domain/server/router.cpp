#include "protocols/mqtt/domain/server/router.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"

namespace bv::mqtt {
namespace {

void add_to_backlog(group_queue& group, const message_ptr& message) {
  if (group.backlog.emplace(message->sequence, message).second) group.backlog_bytes += size_bytes(message->message);
}

message_ptr take_from_backlog(group_queue& group, std::uint64_t sequence) {
  auto entry = group.backlog.extract(sequence);
  if (!entry) return nullptr;
  group.backlog_bytes -= size_bytes(entry.mapped()->message);
  return std::move(entry.mapped());
}

}  // namespace

message_view view_of(const broker::message& message) {
  return {message.topic, message.payload, message.properties, message.qos, message.retain, message.lifetime_seconds};
}

broker::message copy_of(const message_view& message) {
  return {std::string(message.topic), bytes(message.payload), bytes(message.properties), message.qos, message.retain,
          message.lifetime_s};
}

void subscriber::pop() { queue_bytes -= size_bytes(queue.take().message->message); }

router::router(const session_store& store) : store_(store) {
  for (const auto& [number, session] : store.sessions()) {
    router::on_session_created(session);
    for (const auto& subscription : session.subscriptions) router::on_subscribed(session, subscription);
    auto& target = subscriber_of(session);
    for (const auto& delivery : session.deliveries)
      if (delivery.retained_topic.empty())
        awaited_.emplace(delivery.sequence, std::pair{&target, delivery.packet_id});
      else
        target.in_flight[delivery.packet_id] = find_retained(delivery);
  }
}

message_ptr router::share(const broker::message& message, const message_origin& origin) const {
  const auto size = size_bytes(message);
  *message_bytes_ += size;
  return {new queued_message{{message, origin.sequence, origin.at, origin.sender, {}}, position_},
          [size, total = message_bytes_](const queued_message* released) {
            *total -= size;
            delete released;
          }};
}

void router::match(const message_view& message, const message_origin& origin) {
  for (auto* target : matched_) target->is_matched = false;
  matched_.clear();
  matched_groups_.clear();
  filters_.match(message.topic, [&](const filter_users& users) {
    for (const auto& [filter, group] : users.groups) matched_groups_.push_back(group);
    for (const auto& [number, user] : users.sessions) {
      const auto [target, subscription] = user;
      if (origin.sequence <= subscription->since || (subscription->no_local && number == origin.sender)) continue;
      auto& wanted = target->matched;
      if (!std::exchange(target->is_matched, true)) {
        matched_.push_back(target);
        wanted.identifiers.clear();
        wanted.qos = 0;
        wanted.retain = false;
      }
      wanted.qos = std::max(wanted.qos, std::min(subscription->qos, message.qos));
      wanted.retain = wanted.retain || (message.retain && subscription->retain_as_published);
      if (subscription->identifier != 0) wanted.identifiers.push_back(subscription->identifier);
    }
  });
}

void router::route_now(const message_view& message, std::uint64_t sender, const remote_handler* remote) {
  match(message, {UINT64_MAX, {}, sender});
  for (auto* target : matched_)
    if (target->client)
      target->client->send_now(message, target->matched.identifiers);
    else if (remote && target->session->lease != 0)
      (*remote)(*target->session, {});
  if (!remote) return;
  for (auto* group : matched_groups_) {
    const auto* const member = next_member(*group, [](const broker::session&) { return true; });
    if (member && subscriber_of(*member).client)
      send_to_member(message, member->number, group->filter);
    else if (member)
      (*remote)(*member, group->filter);
  }
}

void router::send_to_member(const message_view& message, std::uint64_t member, std::string_view group) {
  const auto found = subscribers_.find(member);
  if (found == subscribers_.end() || !found->second.client) return;
  if (const auto* subscription = found->second.session->subscriptions.find(group))
    found->second.client->send_now(message, {&subscription->identifier, subscription->identifier != 0 ? 1U : 0U});
}

const broker::session* router::next_member(group_queue& group,
                                           const std::function<bool(const broker::session&)>& accepts) {
  const auto& members = store_.groups().find(group.filter)->second.members;
  auto next = members.upper_bound(group.last_member);
  for (std::size_t tried = 0; tried < members.size(); ++tried, ++next) {
    if (next == members.end()) next = members.begin();
    const auto& session = store_.sessions().at(*next);
    if (session.lease == 0 || !accepts(session)) continue;
    group.last_member = session.number;
    return &session;
  }
  return nullptr;
}

void router::enqueue(const broker::message& message, const message_origin& origin, message_ptr& shared) {
  const auto get = [&]() -> const message_ptr& { return shared ? shared : shared = share(message, origin); };
  auto view = view_of(message);
  match(view, origin);
  view.qos = 0;
  for (auto* target : matched_) {
    const auto& wanted = target->matched;
    if (wanted.qos == 0) {
      view.retain = wanted.retain;
      if (target->client) target->client->send_now(view, wanted.identifiers);
    } else if (target->session->persistent ? origin.sequence > target->session->cursor : target->client != nullptr) {
      target->queue.push_back({get(), wanted.identifiers, wanted.qos, wanted.retain});
      target->queue_bytes += size_bytes(message);
      if (target->client) target->client->on_queued();
    }
  }
  for (auto* group : matched_groups_) {
    const auto& stored = store_.groups().find(group->filter)->second;
    if (origin.sequence > stored.cursor || stored.returned.contains(origin.sequence)) add_to_backlog(*group, get());
  }
}

void router::on_message(const broker::message& message, const message_origin& origin) {
  message_ptr shared;
  enqueue(message, origin, shared);
}

void router::replay(const broker::message& message, const message_origin& origin) {
  message_ptr shared;
  if (!mutated("mqtt-queue-not-rebuilt")) enqueue(message, origin, shared);
  const auto [first, last] = awaited_.equal_range(origin.sequence);
  if (first != last && !shared) shared = share(message, origin);
  for (auto each = first; each != last; ++each) each->second.first->in_flight[each->second.second] = shared;
  awaited_.erase(awaited_.begin(), last);
}

void router::on_session_created(const broker::session& session) { subscribers_[session.number].session = &session; }

void router::on_disconnected(const broker::session& session, reason why) {
  if (auto* const client = std::exchange(subscriber_of(session).client, nullptr)) client->on_disconnected(why);
}

void router::on_session_ended(const broker::session& session) {
  if (auto& ended = subscriber_of(session); ended.is_matched) std::erase(matched_, &ended);
  subscribers_.erase(session.number);
}

void router::on_subscribed(const broker::session& session, const broker::subscription& subscription) {
  auto& target = subscriber_of(session);
  if (is_shared(subscription.filter)) {
    auto& group = groups_.try_emplace(subscription.filter, group_queue{subscription.filter, {}}).first->second;
    filters_.update(unshared(group.filter), [&](filter_users& users) { users.groups[group.filter] = &group; });
  } else if (!subscription.served) {
    filters_.update(subscription.filter, [&](filter_users& users) {
      users.sessions[session.number] = {&target, &subscription};
    });
  }
  if (target.client) target.client->on_subscribed(subscription);
}

void router::on_unsubscribed(const broker::session& session, const broker::subscription& subscription) {
  const auto& filter = subscription.filter;
  if (!is_shared(filter)) {
    filters_.update(filter, [&](filter_users& users) { users.sessions.erase(session.number); });
  } else if (!store_.groups().contains(filter)) {
    filters_.update(unshared(filter), [&](filter_users& users) { users.groups.erase(filter); });
    groups_.erase(filter);
  }
  if (auto* const client = subscriber_of(session).client) client->on_unsubscribed(subscription);
}

message_ptr router::find_retained(const broker::delivery& delivery) const {
  const auto found = store_.retained().find(delivery.retained_topic);
  if (found == store_.retained().end() || found->second.sequence != delivery.sequence) return nullptr;
  return share(found->second.message, {delivery.sequence, found->second.at, found->second.sender});
}

message_ptr router::take_assigned(subscriber& target, const broker::delivery& delivery) {
  if (!delivery.retained_topic.empty()) return find_retained(delivery);
  if (!delivery.group.empty()) return take_from_backlog(groups_.at(delivery.group), delivery.sequence);
  auto& queue = target.queue;
  while (!queue.empty() && queue.front().message->sequence < delivery.sequence) target.pop();
  return !queue.empty() && queue.front().message->sequence == delivery.sequence ? queue.front().message : nullptr;
}

void router::on_assigned(const broker::session& session, const broker::delivery& delivery) {
  auto& target = subscriber_of(session);
  auto message = take_assigned(target, delivery);
  if (delivery.qos > 0) target.in_flight[delivery.packet_id] = message;
  if (target.client) target.client->on_assigned(delivery, std::move(message));
}

void router::on_cursor_moved(const broker::session& session) {
  auto& target = subscriber_of(session);
  while (!target.queue.empty() && target.queue.front().message->sequence <= session.cursor) target.pop();
  if (target.client) target.client->on_queued();
}

void router::on_delivery_ended(const broker::session& session, const broker::delivery& delivery, bool returned) {
  const auto entry = subscriber_of(session).in_flight.extract(delivery.packet_id);
  if (returned && entry && entry.mapped()) add_to_backlog(groups_.at(delivery.group), entry.mapped());
}

void router::on_group_trimmed(std::string_view filter, std::uint64_t through) {
  auto& group = groups_.find(filter)->second;
  while (!group.backlog.empty() && group.backlog.begin()->first <= through)
    take_from_backlog(group, group.backlog.begin()->first);
}

}  // namespace bv::mqtt
