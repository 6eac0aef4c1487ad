#include "protocols/mqtt/domain/server/outbox.hpp"

#include <algorithm>

namespace bv::mqtt {

void outbox::configure(const connect_packet& connect) {
  constexpr std::uint16_t window_max = 1024, outgoing_aliases_max = 16;
  protocol_ = connect.protocol;
  window_ = std::min(connect.receive_max, window_max);
  aliases_max_ = std::min(connect.topic_alias_max, outgoing_aliases_max);
  packet_size_bytes_max_ = connect.packet_size_bytes_max;
}

bytes outbox::explanation(std::string_view detail) const {
  constexpr std::size_t rest_of_packet_bytes = 16, detail_bytes_max = 4096;
  bytes property;
  if (!detail.empty() && detail.size() <= detail_bytes_max &&
      detail.size() + rest_of_packet_bytes <= packet_size_bytes_max_ && detail.find('\0') == detail.npos)
    append_property(property, property::reason_string, detail);
  return property;
}

bool outbox::write(publish_packet packet) {
  const auto topic = packet.message.topic;
  const auto alias = aliases_.find(topic);
  const bool defines_alias = alias == aliases_.end() && aliases_.size() < aliases_max_;
  if (alias != aliases_.end()) packet.message.topic = {};
  if (alias != aliases_.end() || defines_alias)
    packet.topic_alias = defines_alias ? static_cast<std::uint16_t>(aliases_.size() + 1) : alias->second;
  if (packet_size_bytes_max_ != UINT32_MAX && encoded_size(packet, protocol_) > packet_size_bytes_max_) {
    counts_.dropped.add();
    return false;
  }
  if (defines_alias) aliases_.emplace(topic, packet.topic_alias);
  append_publish(data_, packet, protocol_);
  counts_.sent.add();
  return true;
}

bool outbox::write(const flight& message) {
  if (!message.message) return false;
  const auto& delivery = message.delivery;
  auto view = view_of(message.message->message);
  view.qos = delivery.qos;
  view.retain = delivery.retain;
  if (view.lifetime_s > 0) {
    const auto left = std::chrono::ceil<std::chrono::seconds>(expiry_of(*message.message) - clock_.now()).count();
    if (left <= 0 && !message.duplicate) {
      counts_.expired.add();
      return false;
    }
    view.lifetime_s = static_cast<std::uint32_t>(std::clamp<std::int64_t>(left, 1, view.lifetime_s));
  }
  return write({view, delivery.packet_id, message.duplicate, 0, delivery.identifiers});
}

void outbox::send_unacknowledged(const message_view& message, std::span<const std::uint32_t> identifiers,
                                 std::size_t backlog_bytes_max) {
  if (data_.size() > backlog_bytes_max) return counts_.dropped.add();
  write({.message = message, .subscription_ids = identifiers});
}

void outbox::release_held() {
  if (held_.empty() || keeps_held_) return;
  held_.release([this](const message_view& message, std::span<const std::uint32_t> identifiers) {
    write({.message = message, .subscription_ids = identifiers});
  });
}

bool outbox::write_in_order(const flight& message) {
  const auto source = message.message ? message.message->source : 0;
  if (source == 0) return write(message);
  if (!held_.empty()) held_.on_sent(source - 1);
  release_held();
  const bool is_written = write(message);
  held_.on_sent(source);
  release_held();
  return is_written;
}

/// They are used in turn, so the flights are searched only once per round and once for each that is still in use.
std::uint16_t outbox::take_eager_id() {
  do {
    last_eager_id_ = eager_ids.after(last_eager_id_);
    if (last_eager_id_ != eager_ids.first && last_eager_id_ <= next_used_eager_id_) continue;
    next_used_eager_id_ = UINT16_MAX;
    for (const auto& each : flights_)
      if (each.delivery.packet_id >= last_eager_id_)
        next_used_eager_id_ = std::min(next_used_eager_id_, each.delivery.packet_id);
  } while (last_eager_id_ == next_used_eager_id_);
  return last_eager_id_;
}

std::vector<broker::delivery> outbox::take_unsaved() {
  std::vector<broker::delivery> deliveries;
  for (auto& each : flights_)
    if (std::exchange(each.is_unsaved, false)) deliveries.push_back(each.delivery);
  return deliveries;
}

std::uint16_t outbox::take_packet_id() {
  if (free_packet_ids_.empty()) return ++last_packet_id_;  // at most a window is in use
  const auto id = free_packet_ids_.back();
  free_packet_ids_.pop_back();
  return id;
}

void outbox::add(flight message) {
  auto& delivery = message.delivery;
  if (delivery.qos == 0) {
    write(message);
    return;
  }
  // The client may have received a QoS 2 message that is no longer known, so it must release the identifier.
  if (delivery.released || (delivery.qos == 2 && !message.message)) {
    delivery.released = true;
    append_ack(data_, {packet_type::pubrel, delivery.packet_id}, protocol_);  // the window never holds it back
    flights_.insert(sent_++, std::move(message));
    return;
  }
  if (delivery.packet_id == 0) delivery.packet_id = message.is_unsaved ? take_eager_id() : take_packet_id();
  flights_.push_back(std::move(message));
}

void outbox::send_waiting() {
  while (sent_ < flights_.size() && sent_ < window_ && has_room())
    if (write_in_order(flights_[sent_]))
      ++sent_;
    else
      finish(sent_);
}

flight* outbox::find_sent(std::uint16_t packet_id) {
  for (std::size_t index = 0; index < sent_; ++index)
    if (flights_[index].delivery.packet_id == packet_id) return &flights_[index];
  return nullptr;
}

void outbox::complete(std::uint16_t packet_id) {
  for (std::size_t index = 0; index < sent_; ++index) {
    if (flights_[index].delivery.packet_id != packet_id) continue;
    --sent_;
    return finish(index);
  }
}

void outbox::finish(std::size_t index) {
  const auto finished = flights_.take(index);
  const auto packet_id = finished.delivery.packet_id;
  if (!finished.is_unsaved) (unstored_ids.contains(packet_id) ? free_packet_ids_ : completed_).push_back(packet_id);
  if (finished.on_acknowledged) finished.on_acknowledged();
}

}  // namespace bv::mqtt
