#pragma once

#include <cstdint>

namespace bv::mqtt {

/// The reason codes of MQTT 5 (section 2.4) that the broker uses. A SUBACK grants a QoS with the codes 0 to 2.
enum class reason : std::uint8_t {
  success = 0x00,
  no_subscription_existed = 0x11,
  unspecified_error = 0x80,
  malformed_packet = 0x81,
  protocol_error = 0x82,
  implementation_error = 0x83,
  unsupported_version = 0x84,
  client_id_invalid = 0x85,
  bad_credentials = 0x86,
  not_authorized = 0x87,
  server_unavailable = 0x88,
  server_busy = 0x89,
  server_shutting_down = 0x8B,
  bad_authentication_method = 0x8C,
  keep_alive_timeout = 0x8D,
  session_taken_over = 0x8E,
  topic_filter_invalid = 0x8F,
  topic_name_invalid = 0x90,
  packet_id_not_found = 0x92,
  receive_maximum_exceeded = 0x93,
  topic_alias_invalid = 0x94,
  packet_too_large = 0x95,
  quota_exceeded = 0x97,
  administrative_action = 0x98,
  payload_format_invalid = 0x99,
  use_another_server = 0x9C,  ///< within the broker: the session is not in this partition
  server_moved = 0x9D,        ///< within the broker: the tenant has more partitions than the node knew
  shared_subscriptions_unsupported = 0x9E,
  connection_rate_exceeded = 0x9F,
  maximum_connect_time = 0xA0,
};

constexpr bool is_failure(reason code) { return code >= reason::unspecified_error; }

}  // namespace bv::mqtt
