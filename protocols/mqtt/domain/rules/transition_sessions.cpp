// Sessions, wills and subscriptions (MQTT 5, sections 3.1.2.4, 3.1.2.5, 3.1.4 and 3.8.4).
#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/packets/packet.hpp"
#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"
#include "protocols/mqtt/domain/rules/transition.hpp"

namespace bv::mqtt {
namespace {

constexpr std::size_t subscriptions_per_session_max = 10'000;

/// Timers publish wills without a batch. The reserve is as in has_room().
const broker::batch will_limits{.state_bytes_max = state_bytes_limit + state_bytes_limit / 8,
                                .quota_bytes = 2 * quota_bytes_limit};

/// Two devices with one client ID would disconnect each other forever. After this many takeovers, each within the
/// window and from another address, the connected one keeps the session until the window has passed.
constexpr std::uint16_t takeovers_max = 5;
constexpr duration takeover_window = std::chrono::seconds{30};

}  // namespace

reason session_store::transition::check_takeover(broker::session& previous, const broker::open& action) const {
  if (previous.principal != action.principal && !action.may_replace) return reason::not_authorized;
  const bool contested =
      previous.lease != 0 && previous.address != action.address && event_.at - previous.changed_at < takeover_window;
  if (contested && previous.takeovers >= takeovers_max) return reason::connection_rate_exceeded;
  previous.takeovers = contested ? static_cast<std::uint16_t>(previous.takeovers + 1) : 0;
  return reason::success;
}

/// The session that a connection would resume or replace.
broker::session* session_store::transition::find_earlier(const broker::open& action) {
  const auto find = [&]() -> broker::session* {
    if (const auto found = store_.companions_.find(action.companion_of); found != store_.companions_.end())
      return &store_.sessions_.at(found->second);
    const auto found = store_.by_client_id_.find(action.client_id);
    return found == store_.by_client_id_.end() || action.companion_of != 0 ? nullptr : found->second;
  };
  auto* const session = find();
  if (!session || session->lease != 0 || deadline_of(*session) > event_.at) return session;
  store_.session_deadlines_.erase({deadline_of(*session), session->number});  // the timer has not reached it yet
  schedule(*session);
  return find();
}

/// A node looks for a session in the partitions of all earlier layouts before it creates one. From its first look on,
/// a node with an older layout cannot create one here, so a client ID has at most one session.
operation_result session_store::transition::open(const broker::open& action) {
  auto* session = find_earlier(action);
  if (store_.rows_ && store_.partition_ > 0) store_.partitions_ = std::max(store_.partitions_, action.partitions);
  const bool is_outdated =
      action.companion_of == 0 && std::max<std::uint16_t>(action.partitions, 1) < store_.partitions();
  if (is_outdated) return {reason::server_moved};
  if (!session && action.resumes_only) return {reason::use_another_server};
  if (session && session->companion_epoch > action.companion_epoch) return {reason::session_taken_over};
  const auto needed = size_bytes(action.will) + (session ? 0 : session_bytes(action.client_id, action.principal));
  // A served will stays in the state after it is published, until its service has taken it.
  const auto freed = session && session->will && !session->will->served ? size_bytes(session->will) : 0;
  if (needed > freed && !has_room(action.quota, needed - freed, !session && action.expiry_seconds > 0))
    return {reason::quota_exceeded};
  if (const auto code = session ? check_takeover(*session, action) : reason::success; is_failure(code)) return {code};

  const std::uint16_t takeovers = session ? session->takeovers : 0;
  const bool continues = session && !action.clean_start && session->expiry_seconds > 0 &&
                         session->principal == action.principal && session->generation == action.generation;
  const bool resumed = continues && !session->replaces_lost;
  if (resumed) {
    if (session->lease != 0) disconnect(*session, reason::session_taken_over);
    store_.session_deadlines_.erase({deadline_of(*session), session->number});
    if (session->will && session->will->delay_seconds == 0) publish_will(*session);
    drop_will(*session);
    // Its scans will read the current retained messages of another partition, so its whole queue must precede them.
    for (auto& subscription : session->subscriptions)
      if (subscription.retained_through != 0 && store_.is_partitioned())
        subscription.retained_through = std::max(subscription.retained_through, store_.sequence_);
  } else {
    if (session) end_session(*session, reason::session_taken_over);
    if (action.resumes_only && !continues) return {reason::use_another_server};
    session = &create_session(action);
    session->replaces_lost = continues;
  }
  session->epoch = ++store_.epoch_;
  session->lease = event_.batch.lease;
  session->address = action.address;
  session->expiry_seconds = action.expiry_seconds;
  session->receive_max = action.receive_max;
  session->changed_at = event_.at;
  session->takeovers = takeovers;
  session->will = action.will;
  session->companion_epoch = action.companion_epoch;
  store_.charge(session->quota, size_bytes(action.will));
  return {reason::success, session, resumed};
}

broker::session& session_store::transition::create_session(const broker::open& action) {
  auto& session = store_.insert({.number = ++store_.epoch_,
                                 .client_id = action.client_id,
                                 .principal = action.principal,
                                 .persistent = action.expiry_seconds > 0,
                                 .cursor = store_.sequence_,
                                 .quota = action.quota,
                                 .generation = action.generation,
                                 .companion_of = action.companion_of,
                                 .companion_epoch = action.companion_epoch});
  observer_.on_session_created(session);
  return session;
}

void session_store::transition::disconnect(broker::session& session, reason why) {
  observer_.on_disconnected(session, why);
  session.lease = 0;
  session.changed_at = event_.at;
  return_shared(session);
}

/// For a disconnected session without a deadline: does what is due, and sets the next deadline.
void session_store::transition::schedule(broker::session& session) {
  if (session.will && deadline_of(session) <= event_.at) publish_will(session);
  if (deadline_of(session) <= event_.at) return end_session(session, reason::success);
  store_.session_deadlines_.emplace(deadline_of(session), session.number);
}

void session_store::transition::publish_will(broker::session& session) {
  auto [message, delay_seconds, served] = *session.will;
  drop_will(session);
  // Wills are accepted when they are set, so those that are retained could otherwise grow the state without limit.
  message.retain = message.retain && (store_.rows_ || store_.can_retain(message, session.quota, will_limits));
  publish(message, {0, event_.at, 0, 0, session.quota});
  if (served) {
    auto& kept = store_.served_wills_[store_.sequence_];
    kept = {message, store_.sequence_, event_.at, 0, session.quota};
    store_.charge(session.quota, size_bytes(kept));
  }
  event_.wills.push_back({std::move(message), store_.sequence_, event_.at, 0, store_.rows_ ? session.quota : ""});
}

void session_store::transition::drop_will(broker::session& session) {
  store_.refund(session.quota, size_bytes(session.will));
  session.will.reset();
}

void session_store::transition::end_session(broker::session& session, reason why) {
  if (session.lease != 0) disconnect(session, why);
  store_.session_deadlines_.erase({deadline_of(session), session.number});
  observer_.on_session_ending(session);
  while (!session.subscriptions.empty()) on(session, broker::remove_subscription{session.subscriptions.front().filter});
  if (session.will) publish_will(session);
  observer_.on_session_ended(session);
  store_.erase(session);
}

/// The CONNACK that tells the client may itself be lost. So an empty session takes this one's place, and is reported as
/// absent until the client has put something in it.
void session_store::transition::discard(broker::session& session) {
  const broker::open request{.client_id = session.client_id,
                             .principal = session.principal,
                             .expiry_seconds = session.expiry_seconds,
                             .quota = session.quota,
                             .generation = session.generation,
                             .companion_of = session.companion_of,
                             .companion_epoch = session.companion_epoch};
  end_session(session, reason::quota_exceeded);
  if (request.expiry_seconds == 0 || mutated("mqtt-loss-told-once")) return;
  auto& marker = create_session(request);
  marker.replaces_lost = true;
  marker.expiry_seconds = request.expiry_seconds;
  marker.changed_at = event_.at;
  schedule(marker);
}

reason session_store::transition::on(broker::session& session, const broker::close& action) {
  if (!action.keep_will) drop_will(session);
  session.expiry_seconds = action.expiry_seconds;
  disconnect(session, reason::success);
  schedule(session);
  return reason::success;
}

reason session_store::transition::on(broker::session& session, const broker::add_subscription& action) {
  auto subscription = action.subscription;
  const auto* const old = session.subscriptions.find(subscription.filter);
  if (!old && session.subscriptions.size() >= subscriptions_per_session_max) return reason::quota_exceeded;
  subscription.since = old ? old->since : store_.sequence_;
  const auto handling = static_cast<retain_handling>(action.retain_handling);
  const bool shared = is_shared(subscription.filter);
  if (!shared && !subscription.served &&
      (handling == retain_handling::send || (handling == retain_handling::send_if_new && !old))) {
    // Other partitions can have retained messages before this one has any.
    subscription.retained_through = std::max<std::uint64_t>(store_.sequence_, store_.is_partitioned() ? 1 : 0);
  } else if (old && session.persistent) {
    subscription.retained_through = old->retained_through;
    subscription.retained_after = old->retained_after;
  }
  if (old && subscription.position.empty()) subscription.position = old->position;
  const auto needed = size_bytes(subscription), freed = old ? size_bytes(*old) : 0;
  if (needed > freed && !has_room(session.quota, needed - freed, session.persistent)) return reason::quota_exceeded;
  session.replaces_lost = false;
  store_.refund(session.quota, freed);
  store_.charge(session.quota, needed);
  if (shared) {
    auto& group = store_.groups_.try_emplace(subscription.filter, shared_group{store_.sequence_, {}, {}}).first->second;
    group.members.insert(session.number);
  }
  const auto granted = static_cast<reason>(subscription.qos);
  if (const bool routed = is_routed(session, subscription); routed != (old && is_routed(session, *old)))
    observer_.on_route_changed(session, subscription.filter, routed);
  observer_.on_subscribed(session, session.subscriptions.put(std::move(subscription)));
  return granted;
}

reason session_store::transition::on(broker::session& session, const broker::remove_subscription& action) {
  const auto* const subscription = session.subscriptions.find(action.filter);
  if (!subscription) return reason::no_subscription_existed;
  if (const auto group = store_.groups_.find(action.filter); group != store_.groups_.end()) {
    group->second.members.erase(session.number);
    if (group->second.members.empty()) store_.groups_.erase(group);
  }
  if (is_routed(session, *subscription)) observer_.on_route_changed(session, action.filter, false);
  observer_.on_unsubscribed(session, *subscription);
  store_.refund(session.quota, size_bytes(*subscription));
  session.subscriptions.erase(action.filter);
  return reason::success;
}

reason session_store::transition::on(broker::session& session, const broker::advance& action) {
  auto* const subscription = session.subscriptions.find(action.filter);
  if (!subscription || subscription->retained_through != action.retained_through) return reason::success;
  store_.refund(session.quota, size_bytes(*subscription));
  (subscription->served ? subscription->position : subscription->retained_after) = action.position;
  if (action.position.empty()) subscription->retained_through = 0;
  store_.charge(session.quota, size_bytes(*subscription));
  return reason::success;
}

}  // namespace bv::mqtt
