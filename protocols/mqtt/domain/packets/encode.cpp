#include <algorithm>

#include "protocols/mqtt/domain/packets/packet.hpp"

namespace bv::mqtt {
namespace {

void append_header(bytes& to, packet_type type, unsigned flags, std::size_t remaining) {
  to += static_cast<char>(static_cast<unsigned>(type) << 4U | flags);
  append_variable_integer(to, remaining);
}

void append_properties(bytes& to, bytes_view properties) {
  append_variable_integer(to, properties.size());
  to += properties;
}

std::size_t properties_size(const publish_packet& packet) {
  auto size =
      packet.message.properties.size() + (packet.message.lifetime_s > 0 ? 5 : 0) + (packet.topic_alias > 0 ? 3 : 0);
  for (const auto id : packet.subscription_ids) size += 1 + variable_integer_size(id);
  return size;
}

std::size_t remaining_length(const publish_packet& packet, version protocol) {
  const auto& message = packet.message;
  const auto size = 2 + message.topic.size() + (message.qos > 0 ? 2 : 0) + message.payload.size();
  if (protocol != version::v5) return size;
  const auto properties = properties_size(packet);
  return size + variable_integer_size(properties) + properties;
}

/// Each type of packet has its own set of reason codes (table 2-6 of MQTT 5), and some clients fail on any other.
char code_in(packet_type type, reason code) {
  using namespace std::string_view_literals;
  const auto choose = [code](std::string_view allowed, reason otherwise) {
    const auto byte = static_cast<char>(code);
    return allowed.find(byte) != allowed.npos ? byte : static_cast<char>(otherwise);
  };
  const auto other = reason::unspecified_error;
  switch (type) {
    case packet_type::connack:
      return choose("\x00\x81\x82\x83\x84\x85\x86\x87\x88\x89\x8C\x90\x95\x97\x99\x9F"sv, other);
    case packet_type::puback:
    case packet_type::pubrec: return choose("\x00\x83\x87\x90\x97\x99"sv, other);
    case packet_type::suback: return choose("\x00\x01\x02\x83\x87\x8F\x97\x9E"sv, other);
    case packet_type::unsuback: return choose("\x00\x11\x83\x87\x8F"sv, other);
    case packet_type::disconnect:
      return choose("\x81\x82\x83\x87\x89\x8B\x8D\x8E\x8F\x90\x93\x94\x95\x97\x98\x99\x9E\x9F\xA0"sv,
                    code == reason::server_unavailable ? reason::server_busy : other);
    default: return choose("\x00"sv, reason::packet_id_not_found);  // PUBREL and PUBCOMP
  }
}

/// The return code of a CONNACK before version 5.
char connect_return_code(reason code) {
  switch (code) {
    case reason::success: return 0;
    case reason::unsupported_version: return 1;
    case reason::client_id_invalid: return 2;
    case reason::bad_credentials: return 4;
    case reason::not_authorized: return 5;
    default: return 3;  // server unavailable
  }
}

}  // namespace

void append_packet(bytes& to, packet_type type, bytes_view body) {
  const bool has_flag =
      type == packet_type::pubrel || type == packet_type::subscribe || type == packet_type::unsubscribe;
  append_header(to, type, has_flag ? 2 : 0, body.size());
  to += body;
}

std::size_t encoded_size(const publish_packet& packet, version protocol) {
  const auto remaining = remaining_length(packet, protocol);
  return 1 + variable_integer_size(remaining) + remaining;
}

void append_publish(bytes& to, const publish_packet& packet, version protocol) {
  const auto& message = packet.message;
  const unsigned flags = (packet.duplicate ? 8U : 0U) | unsigned{message.qos} << 1U | (message.retain ? 1U : 0U);
  append_header(to, packet_type::publish, flags, remaining_length(packet, protocol));
  append_binary(to, message.topic);
  if (message.qos > 0) append_two_bytes(to, packet.packet_id);
  if (protocol == version::v5) {
    append_variable_integer(to, properties_size(packet));
    if (message.lifetime_s > 0) append_property(to, property::message_expiry, message.lifetime_s);
    if (packet.topic_alias > 0) append_property(to, property::topic_alias, packet.topic_alias);
    for (const auto id : packet.subscription_ids) append_property(to, property::subscription_id, id);
    to += message.properties;
  }
  to += message.payload;
}

void append_ack(bytes& to, const ack_packet& packet, version protocol, bytes_view properties) {
  bytes body;
  append_two_bytes(body, packet.packet_id);
  if (protocol == version::v5 && (packet.code != reason::success || !properties.empty())) {
    body += code_in(packet.type, packet.code);
    append_properties(body, properties);
  }
  append_packet(to, packet.type, body);
}

void append_connack(bytes& to, bool session_present, reason code, version protocol, bytes_view properties) {
  bytes body{static_cast<char>(session_present && protocol != version::v3_1),
             protocol == version::v5 ? code_in(packet_type::connack, code) : connect_return_code(code)};
  if (protocol == version::v5) append_properties(body, properties);
  append_packet(to, packet_type::connack, body);
}

void append_filter_ack(bytes& to, packet_type type, std::uint16_t packet_id, bytes_view codes, version protocol,
                       bytes_view properties) {
  bytes body;
  append_two_bytes(body, packet_id);
  if (protocol == version::v5) {
    append_properties(body, properties);
    for (const char code : codes) body += code_in(type, static_cast<reason>(code));
  } else if (type == packet_type::suback) {
    for (const char code : codes)
      body += static_cast<char>(std::min(static_cast<reason>(code), reason::unspecified_error));
  }
  append_packet(to, type, body);
}

void append_disconnect(bytes& to, reason code, version protocol, bytes_view properties) {
  if (protocol != version::v5) return;
  bytes body(1, code_in(packet_type::disconnect, code));
  append_properties(body, properties);
  append_packet(to, packet_type::disconnect, body);
}

}  // namespace bv::mqtt
