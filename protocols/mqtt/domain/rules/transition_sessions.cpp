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

operation_result session_store::transition::open(const broker::open& action) {
  const auto found = store_.by_client_id_.find(action.client_id);
  auto* session = found == store_.by_client_id_.end() ? nullptr : found->second;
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
  } else {
    if (session) end_session(*session, reason::session_taken_over);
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
  store_.charge(session->quota, size_bytes(action.will));
  return {reason::success, session, resumed};
}

broker::session& session_store::transition::create_session(const broker::open& action) {
  const auto number = ++store_.epoch_;
  auto& session = store_.sessions_[number];
  session.number = number;
  session.client_id = action.client_id;
  session.principal = action.principal;
  session.generation = action.generation;
  session.quota = action.quota;
  session.persistent = action.expiry_seconds > 0;
  session.cursor = store_.sequence_;
  store_.by_client_id_[session.client_id] = &session;
  store_.charge(session.quota, session_bytes(action.client_id, action.principal));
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
  message.retain = message.retain && store_.can_retain(message, session.quota, will_limits);
  publish(message, 0, session.quota);
  if (served) {
    auto& kept = store_.served_wills_[store_.sequence_];
    kept = {message, store_.sequence_, event_.at, 0, session.quota};
    store_.charge(session.quota, size_bytes(kept));
  }
  event_.wills.push_back({std::move(message), store_.sequence_, event_.at, 0, {}});
}

void session_store::transition::drop_will(broker::session& session) {
  store_.refund(session.quota, size_bytes(session.will));
  session.will.reset();
}

void session_store::transition::end_session(broker::session& session, reason why) {
  if (session.lease != 0) disconnect(session, why);
  store_.session_deadlines_.erase({deadline_of(session), session.number});
  while (!session.subscriptions.empty()) on(session, broker::remove_subscription{session.subscriptions.front().filter});
  if (session.will) publish_will(session);
  for (const auto& delivery : session.deliveries) store_.refund(session, delivery);
  store_.refund(session.quota, session_bytes(session.client_id, session.principal) + 2 * session.unreleased.size());
  observer_.on_session_ended(session);
  store_.by_client_id_.erase(session.client_id);
  store_.sessions_.erase(std::uint64_t{session.number});
}

/// The CONNACK that tells the client may itself be lost. So an empty session takes this one's place, and is reported as
/// absent until the client has put something in it.
void session_store::transition::discard(broker::session& session) {
  const broker::open request{.client_id = session.client_id,
                             .principal = session.principal,
                             .expiry_seconds = session.expiry_seconds,
                             .quota = session.quota,
                             .generation = session.generation};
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
    subscription.retained_through = store_.sequence_;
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
