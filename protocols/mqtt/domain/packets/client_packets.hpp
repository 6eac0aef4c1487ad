// The packets that only a client sends, in MQTT 5, for the simulator, tests and benchmarks.
#pragma once

#include "protocols/mqtt/domain/packets/packet.hpp"

namespace bv::mqtt {

/// Has no credentials, and of the properties only the session expiry, the receive maximum and those of the will.
inline bytes encode_connect(const connect_packet& packet) {
  bytes body, properties, encoded;
  append_binary(body, "MQTT");
  body += static_cast<char>(version::v5);
  const auto& will = packet.will;
  body += static_cast<char>((packet.clean_start ? 2 : 0) | (will ? 4 | will->qos << 3 | (will->retain ? 0x20 : 0) : 0));
  append_two_bytes(body, packet.keep_alive_s);
  append_property(properties, property::session_expiry, packet.session_expiry_s);
  append_property(properties, property::receive_maximum, packet.receive_max);
  append_variable_integer(body, properties.size());
  body += properties;
  append_binary(body, packet.client_id);
  if (will) {
    append_variable_integer(body, will->properties.size());
    body += will->properties;
    append_binary(body, will->topic);
    append_binary(body, will->payload);
  }
  append_packet(encoded, packet_type::connect, body);
  return encoded;
}

inline bytes encode_subscribe(std::uint16_t packet_id, std::string_view filter, std::uint8_t qos) {
  bytes body, encoded;
  append_two_bytes(body, packet_id);
  body += '\0';
  append_binary(body, filter);
  body += static_cast<char>(qos);
  append_packet(encoded, packet_type::subscribe, body);
  return encoded;
}

}  // namespace bv::mqtt
