#include "tests/fuzz/mqtt_target.hpp"

#include "base/assert.hpp"
#include "protocols/mqtt/domain/packets/filter_tree.hpp"
#include "protocols/mqtt/domain/packets/packet.hpp"

namespace bv::fuzz {
namespace {

void check_publish(const mqtt::publish_packet& packet, mqtt::version protocol) {
  bytes encoded, scratch;
  append_publish(encoded, packet, protocol);
  BV_ASSERT(encoded.size() == encoded_size(packet, protocol), "the size of a PUBLISH is known before it is encoded");
  const auto again = decode(encoded, protocol, scratch);
  BV_ASSERT(again.has_value(), "an accepted message can be forwarded");
  const auto& message = std::get<mqtt::publish_packet>(*again).message;
  BV_ASSERT(message.topic == packet.message.topic && message.payload == packet.message.payload &&
                message.properties == packet.message.properties,
            "a forwarded message is unchanged");
}

void check_filter(std::string_view filter, std::string_view topic) {
  if (!mqtt::is_valid_filter(filter)) return;
  filter = mqtt::unshared(filter);
  mqtt::filter_tree<std::string> tree;
  tree.update(filter, [](std::string& value) { value = "set"; });
  bool found = false;
  tree.match(topic, [&](const std::string&) { found = true; });
  BV_ASSERT(found == mqtt::matches(filter, topic), "the tree matches as a single filter does");
}

}  // namespace

void mqtt_stream(std::string_view input) {
  auto protocol = mqtt::version::v5;
  std::string topic = "a/b";
  bytes scratch;
  for (auto size = mqtt::packet_size(input); size && *size > 0 && *size <= input.size();
       size = mqtt::packet_size(input)) {
    const bytes alone(input.substr(0, *size));  // so that a read past the packet's end is found
    const auto packet = decode(alone, protocol, scratch);
    BV_ASSERT(packet || is_failure(packet.error().code), "a fault has a failure code");
    if (!packet) return;
    if (const auto* publish = std::get_if<mqtt::publish_packet>(&*packet)) {
      check_publish(*publish, protocol);
      if (!publish->message.topic.empty()) topic = publish->message.topic;
    }
    if (const auto* subscribe = std::get_if<mqtt::subscribe_packet>(&*packet))
      for (const auto& request : subscribe->filters) check_filter(request.filter, topic);
    input.remove_prefix(*size);
  }
}

}  // namespace bv::fuzz
