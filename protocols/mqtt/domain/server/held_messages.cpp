#include "protocols/mqtt/domain/server/held_messages.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"

namespace bv::mqtt {

held_messages::lane& held_messages::lane_of(std::uint16_t partition) {
  const auto found = std::ranges::find(lanes_, partition, &lane::partition);
  return found == lanes_.end() ? lanes_.emplace_back(lane{partition}) : *found;
}

void held_messages::on_routed(std::uint64_t source) {
  auto& routed = lane_of(partition_of(source)).routed;
  routed = std::max(routed, source);
}

void held_messages::on_sent(std::uint64_t source) {
  auto& sent = lane_of(partition_of(source)).sent;
  sent = std::max(sent, source);
}

void held_messages::on_all_sent() {
  for (auto& each : lanes_) each.sent = std::max(each.sent, each.routed);
}

bool held_messages::must_wait(std::uint16_t partition) const {
  const auto found = std::ranges::find(lanes_, partition, &lane::partition);
  return found != lanes_.end() &&
         (!found->messages.empty() || (found->routed > found->sent && !mutated("mqtt-qos0-overtakes")));
}

void held_messages::add(std::uint16_t partition, const message_view& message,
                        std::span<const std::uint32_t> identifiers, duration now) {
  auto& to = lane_of(partition);
  to.messages.push_back({copy_of(message), {identifiers.begin(), identifiers.end()}, to.routed, now});
  size_bytes_ += mqtt::size_bytes(to.messages.back().message);
}

void held_messages::send_first(lane& from, const sender& send) {
  const auto first = from.messages.take();
  size_bytes_ -= mqtt::size_bytes(first.message);
  from.sent = std::max(from.sent, first.after);
  send(view_of(first.message), first.identifiers);
}

void held_messages::release(const sender& send) {
  for (auto& each : lanes_)
    while (!each.messages.empty() && each.messages.front().after <= each.sent) send_first(each, send);
}

void held_messages::release_overdue(duration time, std::size_t size_bytes_max, const sender& send) {
  const auto age_order = [](const lane& each) {
    return each.messages.empty() ? duration::max() : each.messages.front().since;
  };
  while (!empty()) {
    auto& oldest = *std::ranges::min_element(lanes_, {}, age_order);
    if (age_order(oldest) >= time && size_bytes_ <= size_bytes_max) return;
    send_first(oldest, send);
  }
}

}  // namespace bv::mqtt
