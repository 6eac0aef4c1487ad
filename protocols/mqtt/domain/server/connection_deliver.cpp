// Messages to the client. A session that ends with its connection gets them at once. A persistent session gets a QoS 1
// message at once too, and stores a little later what is still unacknowledged; after a crash, it is sent again. Other
// messages become stored deliveries before they are sent.
#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/server/server.hpp"

namespace bv::mqtt {
namespace {

constexpr std::size_t stored_window_max = 512, unsaved_max = 1024;
constexpr std::size_t proposed_payload_bytes_max = std::size_t{4} << 20U;
/// Above this many unsent bytes, QoS 0 messages are dropped. As many may be held.
constexpr std::size_t backlog_bytes_max = std::size_t{4} << 20U, short_backlog_bytes_max = std::size_t{16} << 10U;
/// A QoS 0 message waits at most this long for earlier messages, unless those are retained ones.
constexpr duration hold_time_max = std::chrono::seconds{2};
constexpr std::size_t private_bytes_max = std::size_t{16} << 20U;

auto first_after(fifo<queue_entry>& queue, std::uint64_t sequence) {
  return std::ranges::upper_bound(queue, sequence, {},
                                  [](const queue_entry& entry) { return entry.message->sequence; });
}

}  // namespace

void connection::send_now(const message_view& message, std::span<const std::uint32_t> identifiers,
                          std::uint16_t source) {
  const auto limit = host_.buffers().is_short_for(peer_.prefix) ? short_backlog_bytes_max : backlog_bytes_max;
  wake();
  if (!is_scanning_ && !session().diverted && !was_diverted_ && !out_.held().must_wait(source))
    return out_.send_unacknowledged(message, identifiers, limit);
  out_.held().add(source, message, identifiers, host_.env().uptime());
  if (out_.held().size_bytes() <= limit) return;
  // A message may be dropped now, so a scan can no longer leave out the topics that have changed since it began.
  for (auto& [filter, scan] : scans_) scan.through = UINT64_MAX;
  out_.held().release_overdue({}, limit,
                              [&](const message_view& oldest, std::span<const std::uint32_t> its_identifiers) {
                                out_.send_unacknowledged(oldest, its_identifiers, limit);
                              });
}

void connection::release_held() {
  const bool is_idle = !is_proposing_ && !out_.has_unsent();
  is_scanning_ = !scans_.empty() || (is_scanning_ && !is_idle);
  if (was_diverted_ && !session().diverted && is_idle) out_.held().on_all_sent();
  was_diverted_ = session().diverted || (was_diverted_ && !is_idle);
  out_.keep_held(is_scanning_ || was_diverted_);
  if (out_.held().empty() || is_scanning_) return;
  out_.release_held();
  out_.held().release_overdue(host_.env().uptime() - hold_time_max, SIZE_MAX,
                              [this](const message_view& message, std::span<const std::uint32_t> identifiers) {
                                out_.send_unacknowledged(message, identifiers, backlog_bytes_max);
                              });
}

void connection::on_assigned(const broker::delivery& delivery, message_ptr message, bool is_repeat) {
  out_.add({delivery, std::move(message), is_repeat});
  wake();
}

std::size_t connection::free_slots(std::size_t window) const {
  const bool one_each = session().persistent && store().is_throttled(session(), host_.env().options.state_bytes_max);
  return out_.has_room() ? out_.free_slots(one_each ? 1 : window) : 0;
}

void connection::deliver_directly(std::uint64_t through) {
  auto& queue = subscriber_->queue;
  if (queue.empty()) return;
  if (!session().persistent) {
    for (; !queue.empty() && free_slots(out_.window()) > 0; subscriber_->pop()) {
      if (queued_before_scans_ == 0 && through != UINT64_MAX) return;
      queued_before_scans_ -= std::min<std::size_t>(queued_before_scans_, 1);
      out_.add({queue.front().delivery(), queue.front().message});
      out_.send_waiting();
    }
    return;
  }
  if (!store().rows() || session().diverted || is_proposing_) return;
  auto slots = free_slots(out_.window());
  for (auto next = first_after(queue, sent_through_);
       next != queue.end() && next->qos == 1 && slots-- > 0 && out_.has_room(); ++next) {
    if (next->message->sequence > through) break;
    out_.add({.delivery = next->delivery(), .message = next->message, .is_unsaved = true});
    out_.send_waiting();
    sent_through_ = next->message->sequence;
    ++unsaved_;
  }
  if (unsaved_ >= unsaved_max) save_sent();
}

void connection::propose(const subscriber& target, broker::action action) {
  const bool is_own = &target == subscriber_;
  (is_own ? is_proposing_ : companion_is_proposing_) = true;
  const auto kind = std::holds_alternative<broker::fetch>(action) ? own_fetch : own_proposal;
  submit(target, std::move(action), {id_, 0, is_own ? kind : companion_proposal});
}

bool connection::has_all_deliveries(const subscriber& target) {
  if (!target.session->diverted) return true;
  const auto count = std::ranges::count(target.session->deliveries, true, &broker::delivery::spilled);
  if (count > 0 && !is_proposing_ && !congested_ && out_.has_room() && !out_.has_unsent())
    propose(target, broker::fetch{.count = static_cast<std::uint16_t>(count)});
  return count == 0;
}

/// One proposal is pending at a time, so the queue shows what is unassigned.
void connection::propose_deliveries(std::uint64_t through) {
  auto& queue = subscriber_->queue;
  if (!session().persistent || is_proposing_ || congested_ || (queue.empty() && !session().diverted)) return;
  // Deliveries stay in memory, so they get only a little ahead of the client's window.
  auto slots = free_slots(std::min(stored_window_max, 4 * out_.window()));
  if (slots == 0) return;
  if (queue.empty()) {
    if (!out_.has_unsent())
      propose(*subscriber_, broker::fetch{.count = static_cast<std::uint16_t>(slots), .through = through});
    return;
  }
  auto next = first_after(queue, sent_through_);
  if (session().diverted) save_sent();
  const auto end = first_after(queue, through);
  if (next >= end || (next->qos == 1 && store().rows() && !session().diverted)) return;
  save_sent();
  broker::assign assignment;
  for (std::size_t size = 0; next != end && slots-- > 0 && size < proposed_payload_bytes_max; ++next) {
    size += size_bytes(next->message->message) + 16 * size_bytes(assignment.deliveries.emplace_back(next->delivery()));
    assignment.cursor = next->message->sequence;
  }
  propose(*subscriber_, std::move(assignment));
}

bool connection::deliver_before_scans() {
  auto through = UINT64_MAX - 1;
  bool has_retained = false;
  for (const auto& [filter, scan] : scans_) {
    through = std::min(through, scan.stored_through);
    has_retained = has_retained || !scan.cursor->at_end || !scan.page.empty();
  }
  if (!has_retained) return true;
  deliver_directly(through);
  auto& queue = subscriber_->queue;
  if (!session().persistent) return queued_before_scans_ == 0 || queue.empty();
  const auto next = first_after(queue, sent_through_);
  if (next != queue.end() ? next->message->sequence > through : !session().diverted || !has_stored_before_scans_)
    return true;
  propose_deliveries(through);
  return false;
}

void connection::deliver() {
  out_.send_waiting();
  save_progress();
  // The stored queue of a companion has only deliveries that were sent before.
  if (companion_ && companion_->session->diverted && !companion_is_proposing_ && out_.has_room() && !out_.has_unsent())
    propose(*companion_, broker::fetch{.count = stored_window_max});
  const bool may_continue = has_all_deliveries(*subscriber_);
  if (may_continue && !scans_.empty() && deliver_before_scans()) deliver_retained();
  if (closed()) return;
  release_held();
  if (may_continue && !is_scanning_) {
    deliver_directly(UINT64_MAX);
    propose_deliveries(UINT64_MAX);
  }
  deliver_pushed();
  save_progress();
}

void connection::save_progress() {
  auto completed = out_.take_completed();
  const auto of_companion =
      std::ranges::partition(completed, [](std::uint16_t id) { return !companion_ids.contains(id); });
  if (companion_ && !of_companion.empty())
    submit(*companion_, broker::acknowledge{{of_companion.begin(), of_companion.end()}});
  completed.erase(of_companion.begin(), of_companion.end());
  if (!completed.empty()) submit(broker::acknowledge{std::move(completed)});
  for (auto& [filter, position] : std::exchange(positions_, {}))
    submit(broker::advance{filter, 0, std::move(position)});
}

void connection::save_sent() {
  if (std::exchange(unsaved_, 0) == 0) return;
  save_progress();  // it may free an identifier that is in use again
  auto unacknowledged = out_.take_unsaved();
  if (mutated("mqtt-sent-counts-as-acknowledged")) unacknowledged.clear();
  submit(broker::assign{std::move(unacknowledged), sent_through_});
}

void connection::on(const ack_packet& packet) {
  may_deliver_ = true;
  if (packet.type == packet_type::pubrel) return on_release(packet.packet_id);
  auto* const sent = out_.find_sent(packet.packet_id);
  if (!sent) {
    // A delivery whose message is still being fetched keeps its identifier.
    const auto* const holder = companion_ids.contains(packet.packet_id) ? companion_ : subscriber_;
    const bool is_known =
        holder && std::ranges::any_of(holder->session->deliveries, [&](const broker::delivery& delivery) {
          return delivery.spilled && delivery.packet_id == packet.packet_id;
        });
    if (packet.type == packet_type::pubrec && !is_failure(packet.code) && !is_known)
      append_ack(out_.data(), {packet_type::pubrel, packet.packet_id, reason::packet_id_not_found}, protocol_);
    return;
  }
  auto& delivery = sent->delivery;
  if ((packet.type == packet_type::puback) != (delivery.qos == 1) ||
      (packet.type == packet_type::pubcomp && !delivery.released))
    return close(reason::protocol_error, "the acknowledgement does not fit the message's QoS and state");
  if (packet.type != packet_type::pubrec || is_failure(packet.code)) return out_.complete(packet.packet_id);
  delivery.released = true;
  const auto waiter = add_response(packet_type::pubrel, packet.packet_id);
  // After PUBREL the client forgets the identifier, so no node may send the message again.
  if (!unstored_ids.contains(packet.packet_id))
    submit(companion_ids.contains(packet.packet_id) ? *companion_ : *subscriber_, broker::receive{packet.packet_id},
           waiter);
}

void connection::push(pushed_message message) {
  pushed_.push_back(std::move(message));
  wake();
}

void connection::send_private(broker::message message) {
  const auto& subscriptions = session().subscriptions;
  const auto wanted = std::ranges::find_if(subscriptions, [&](const broker::subscription& subscription) {
    return matches(subscription.filter, message.topic);
  });
  if (wanted == subscriptions.end()) return;
  if (private_bytes_ >= private_bytes_max)
    return close(reason::quota_exceeded, "16 MiB of responses are waiting; receive and acknowledge them sooner");
  const auto size = size_bytes(message);
  private_bytes_ += size;
  push({wanted->filter, std::move(message), {}, [this, size] { private_bytes_ -= size; }});
}

void connection::deliver_pushed() {
  for (; !pushed_.empty(); pushed_.pop_front()) {
    auto& next = pushed_.front();
    const auto* const subscription = session().subscriptions.find(next.filter);
    const bool is_message = !next.message.topic.empty();
    if (subscription && is_message && (!out_.has_room() || out_.free_slots(out_.window()) == 0)) return;
    std::function<void()> remember;
    if (subscription && subscription->qos > 0 && session().persistent && !next.position.empty())
      remember = [this, filter = next.filter, position = next.position] { positions_[filter] = position; };
    if (subscription && is_message) {
      const auto qos = std::min({subscription->qos, next.message.qos, std::uint8_t{1}});
      out_.add({{.qos = qos, .identifiers = identifiers_of(*subscription)},
                broker_->queues().share(next.message, {.at = host_.env().clock.now()}),
                false,
                std::move(remember)});
      out_.send_waiting();
    } else if (remember && out_.free_slots(1) == 1) {
      remember();
    }
    if (next.on_taken) next.on_taken();
  }
}

}  // namespace bv::mqtt
