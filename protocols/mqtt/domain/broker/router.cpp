#include "protocols/mqtt/domain/broker/router.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"

namespace bv::mqtt {
namespace {

/// The node that had a session's connection parks it. The others do so this much later, in case that node has failed.
constexpr duration other_nodes_delay = std::chrono::seconds{20};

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

void router::add_partition(std::uint16_t partition, const session_store& store) {
  auto& home = partitions_[partition];
  home.store = &store;
  for (const auto& [number, session] : store.sessions()) {
    on_restored(session);
    auto& target = subscriber_of(number);
    if (session.persistent && session.lease == 0) examine_at(target, session.changed_at + park_delay_);
    for (const auto& delivery : session.deliveries) {
      if (!needs_message(delivery)) continue;
      mark_busy(target);
      if (delivery.retained_topic.empty())
        home.awaited.emplace(delivery.sequence, std::pair{&target, delivery.packet_id});
      else
        target.in_flight[delivery.packet_id] = find_retained(delivery);
    }
  }
}

message_ptr router::share(const broker::message& message, const message_origin& origin) const {
  const auto size = size_bytes(message);
  *message_bytes_ += size;
  const auto source = origin.is_copy ? 0 : origin.relayed_from != 0 ? origin.relayed_from : origin.sequence;
  return {new queued_message{{message, origin.sequence, origin.at, origin.sender, {}},
                             partitions_[partition_of(origin.sequence)].position,
                             source},
          [size, total = message_bytes_](const queued_message* released) {
            *total -= size;
            delete released;
          }};
}

void router::attach(subscriber& target, receiver* client) {
  auto& count = home_of(*target.session).clients;
  count = count + (client ? 1 : 0) - (target.client ? 1 : 0);
  target.client = client;
  target.must_spill = false;
}

void router::examine_at(subscriber& target, timestamp at) {
  auto& sessions = home_of(*target.session).to_examine;
  if (const auto before = std::exchange(target.examine_at, at); before != timestamp{})
    sessions.erase({before, target.session->number});
  if (at != timestamp{}) sessions.emplace(at, target.session->number);
}

void router::mark_busy(subscriber& target) {
  if (!std::exchange(target.is_busy, true)) home_of(*target.session).busy.insert(target.session->number);
}

void router::match(const message_view& message, const message_origin& origin, bool only_home) {
  for (auto* target : matched_) target->is_matched = false;
  matched_.clear();
  matched_groups_.clear();
  const auto home = partition_of(origin.sequence);
  filters_.match(message.topic, [&](const filter_users& users) {
    for (const auto& [filter, group] : users.groups) matched_groups_.push_back(group);
    const auto& sessions = users.sessions;
    for (auto user = only_home ? sessions.lower_bound(first_number_of(home)) : sessions.begin(); user != sessions.end();
         ++user) {
      const auto [target, subscription] = user->second;
      const bool is_at_home = partition_of(user->first) == home;
      if (only_home && !is_at_home) break;
      if (is_at_home && origin.sequence <= subscription->since) continue;
      if (subscription->no_local && user->first == origin.sender) continue;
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
  match(message, {UINT64_MAX, {}, sender}, false);
  for (auto* target : matched_)
    if (target->client)
      target->client->send_now(message, target->matched.identifiers, partition_of(sender));
    else if (remote && target->session->lease != 0)
      (*remote)(*target->session, {});
  if (!remote) return;
  for (auto* group : matched_groups_) {
    const auto* const member = next_member(*group, [](const broker::session&) { return true; });
    if (member && subscriber_of(member->number).client)
      send_to_member(message, sender, member->number, group->filter);
    else if (member)
      (*remote)(*member, group->filter);
  }
}

void router::send_to_member(const message_view& message, std::uint64_t sender, std::uint64_t member,
                            std::string_view group) {
  const auto found = subscribers_.find(member);
  if (found == subscribers_.end() || !found->second.client) return;
  if (const auto* subscription = found->second.session->subscriptions.find(group))
    found->second.client->send_now(message, {&subscription->identifier, subscription->identifier != 0 ? 1U : 0U},
                                   partition_of(sender));
}

const broker::session* router::next_member(group_queue& group,
                                           const std::function<bool(const broker::session&)>& accepts) {
  const auto& members = main_store().groups().find(group.filter)->second.members;
  auto next = members.upper_bound(group.last_member);
  for (std::size_t tried = 0; tried < members.size(); ++tried, ++next) {
    if (next == members.end()) next = members.begin();
    const auto& session = main_store().sessions().at(*next);
    if (session.lease == 0 || !accepts(session)) continue;
    group.last_member = session.number;
    return &session;
  }
  return nullptr;
}

void router::enqueue(const broker::message& message, const message_origin& origin, bool is_new, message_ptr& shared) {
  const auto get = [&]() -> const message_ptr& { return shared ? shared : shared = share(message, origin); };
  const auto add_to_group = [&](group_queue& group) {
    const auto& stored = main_store().groups().find(group.filter)->second;
    if ((!origin.is_copy && is_in_memory_queue(stored, origin.sequence)) || stored.returned.contains(origin.sequence))
      add_to_backlog(group, get());
  };
  if (origin.is_copy) {
    if (const auto group = groups_.find(origin.group); group != groups_.end()) add_to_group(group->second);
    return;
  }
  const auto home = partition_of(origin.sequence);
  const bool is_direct = is_new && origin.relayed_from == 0;
  auto view = view_of(message);
  match(view, origin, !is_direct);
  view.qos = 0;
  for (auto* target : matched_) {
    const auto& wanted = target->matched;
    const auto& session = *target->session;
    auto* const client = is_direct ? target->client : nullptr;
    view.retain = wanted.retain;
    if (client) wanted.qos == 0 ? client->send_now(view, wanted.identifiers, home) : client->on_routed(origin.sequence);
    const bool is_queued_here =
        session.persistent ? partition_of(session.number) == home && is_in_memory_queue(session, origin.sequence)
                           : client != nullptr;
    if (wanted.qos == 0 || !is_queued_here) continue;
    target->queue.push_back({get(), wanted.identifiers, wanted.qos, wanted.retain});
    target->queue_bytes += size_bytes(message);
    mark_busy(*target);
    if (target->client) target->client->on_queued();
  }
  if (home == main_partition)
    for (auto* group : matched_groups_) add_to_group(*group);
}

void router::on_message(const broker::message& message, const message_origin& origin) {
  message_ptr shared;
  enqueue(message, origin, true, shared);
}

void router::replay(const broker::message& message, const message_origin& origin, bool is_new) {
  message_ptr shared;
  if (!mutated("mqtt-queue-not-rebuilt")) enqueue(message, origin, is_new, shared);
  auto& awaited = partitions_[partition_of(origin.sequence)].awaited;
  const auto [first, last] = awaited.equal_range(origin.sequence);
  if (first != last && !shared) shared = share(message, origin);
  for (auto each = first; each != last; ++each) each->second.first->in_flight[each->second.second] = shared;
  awaited.erase(awaited.begin(), last);
}

void router::on_result(std::size_t operation, const operation_result& result) {
  if (results_) results_->on_result(operation, result);
}

void router::on_session_created(const broker::session& session) {
  auto& target = subscribers_[session.number];
  target.session = &session;
  // In case no connection follows.
  if (session.persistent && session.lease == 0)
    examine_at(target, home_of(session).position.at + park_delay_ + other_nodes_delay);
}

void router::on_restored(const broker::session& session) {
  on_session_created(session);
  for (const auto& subscription : session.subscriptions) on_subscribed(session, subscription);
}

void router::on_disconnected(const broker::session& session, reason why) {
  auto& target = subscriber_of(session.number);
  const auto& home = home_of(session);
  if (session.persistent)
    examine_at(target,
               home.position.at + park_delay_ + (session.lease == home.own_lease ? duration{} : other_nodes_delay));
  auto* const client = target.client;
  attach(target, nullptr);
  if (client) client->on_disconnected(session, why);
}

void router::on_session_ended(const broker::session& session) {
  auto& ended = subscriber_of(session.number);
  if (ended.is_matched) std::erase(matched_, &ended);
  if (ended.is_busy) home_of(session).busy.erase(session.number);
  examine_at(ended, {});
  subscribers_.erase(session.number);
}

void router::on_parked(const broker::session& session) {
  for (const auto& subscription : session.subscriptions) on_unsubscribed(session, subscription);
  on_session_ended(session);
}

void router::on_subscribed(const broker::session& session, const broker::subscription& subscription) {
  auto& target = subscriber_of(session.number);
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
  } else if (!main_store().groups().contains(filter)) {
    filters_.update(unshared(filter), [&](filter_users& users) { users.groups.erase(filter); });
    groups_.erase(filter);
  }
  if (auto* const client = subscriber_of(session.number).client) client->on_unsubscribed(subscription);
}

message_ptr router::find_retained(const broker::delivery& delivery) const {
  const auto found = main_store().retained().find(delivery.retained_topic);
  if (found == main_store().retained().end() || found->second.sequence != delivery.sequence) return nullptr;
  return share(found->second.message, {.sequence = delivery.sequence, .at = found->second.at, .is_copy = true});
}

message_ptr router::take_assigned(subscriber& target, const broker::delivery& delivery) {
  if (!delivery.retained_topic.empty()) return find_retained(delivery);
  if (!delivery.group.empty()) return take_from_backlog(groups_.at(delivery.group), delivery.sequence);
  auto& queue = target.queue;
  while (!queue.empty() && queue.front().message->sequence < delivery.sequence) target.pop();
  return !queue.empty() && queue.front().message->sequence == delivery.sequence ? queue.front().message : nullptr;
}

void router::hand_over(subscriber& target, const broker::delivery& delivery, message_ptr message, bool is_repeat) {
  if (delivery.qos > 0) {
    target.in_flight[delivery.packet_id] = message;
    mark_busy(target);
  }
  const bool was_sent = eager_ids.contains(delivery.packet_id) && !is_repeat;
  if (target.client && !was_sent) target.client->on_assigned(delivery, std::move(message), is_repeat);
}

void router::on_assigned(const broker::session& session, const broker::delivery& delivery) {
  auto& target = subscriber_of(session.number);
  hand_over(target, delivery, take_assigned(target, delivery), false);
}

void router::on_copied(const broker::session& session, const broker::delivery& delivery,
                       const broker::sequenced& message, bool is_repeat) {
  const message_origin origin{
      .sequence = delivery.sequence, .at = message.at, .sender = message.sender, .is_copy = true};
  hand_over(subscriber_of(session.number), delivery, delivery.sequence == 0 ? nullptr : share(message.message, origin),
            is_repeat);
}

void router::on_cursor_moved(const broker::session& session) {
  auto& target = subscriber_of(session.number);
  while (!target.queue.empty() && target.queue.front().message->sequence <= session.cursor) target.pop();
  if (target.client) target.client->on_queued();
}

void router::on_queue_moved(const broker::session& session) {
  auto& target = subscriber_of(session.number);
  for (auto& queue = target.queue; !queue.empty() && queue.back().message->sequence > session.queued_through;
       queue.pop_back())
    target.queue_bytes -= size_bytes(queue.back().message->message);
  for (const auto& delivery : session.deliveries)
    if (delivery.spilled) target.in_flight.erase(delivery.packet_id);
  if (target.must_spill) examine_at(target, timestamp{1});
  if (target.client) target.client->on_queued();
}

void router::on_delivery_ended(const broker::session& session, const broker::delivery& delivery, bool returned) {
  const auto entry = subscriber_of(session.number).in_flight.extract(delivery.packet_id);
  if (returned && entry && entry.mapped()) add_to_backlog(groups_.at(delivery.group), entry.mapped());
}

void router::on_group_trimmed(std::string_view filter, std::uint64_t through) {
  auto& group = groups_.find(filter)->second;
  while (!group.backlog.empty() && group.backlog.begin()->first <= through)
    take_from_backlog(group, group.backlog.begin()->first);
}

void router::on_group_spilled(const broker::spill& action) {
  auto& group = groups_.at(action.group);
  for (const auto& entry : action.entries) take_from_backlog(group, entry.message.sequence);
}

}  // namespace bv::mqtt
