// The control packets of MQTT 3.1.1 and 5 (OASIS Standards of 2014 and 2019, section 3 of each).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <tl/expected.hpp>
#include <variant>
#include <vector>

#include "protocols/mqtt/domain/packets/reason.hpp"
#include "protocols/mqtt/domain/packets/wire.hpp"

namespace bv::mqtt {

/// The protocol level in CONNECT. Version 3.1 is served like 3.1.1.
enum class version : std::uint8_t { v3_1 = 3, v3_1_1 = 4, v5 = 5 };

enum class packet_type : std::uint8_t {
  none,
  connect,
  connack,
  publish,
  puback,
  pubrec,
  pubrel,
  pubcomp,
  subscribe,
  suback,
  unsubscribe,
  unsuback,
  pingreq,
  pingresp,
  disconnect,
  auth,
};

/// An application message. It does not own its bytes.
struct message_view {
  std::string_view topic;
  bytes_view payload = {};
  bytes_view properties = {};  ///< the MQTT 5 properties that are forwarded unchanged, encoded
  std::uint8_t qos = 0;
  bool retain = false;
  std::uint32_t lifetime_s = 0;  ///< 0: it does not expire
};

// The views in decoded packets refer to the packet's bytes and to the `scratch` of decode().

struct connect_packet {
  version protocol = version::v5;
  std::string_view client_id = {}, user_name = {};
  bytes_view password = {};
  bool clean_start = true;
  std::uint16_t keep_alive_s = 0;
  std::uint32_t session_expiry_s = 0;
  std::uint16_t receive_max = UINT16_MAX, topic_alias_max = 0;
  std::uint32_t packet_size_bytes_max = UINT32_MAX;
  bool wants_problem_information = true, wants_response_information = false;
  std::optional<message_view> will = {};
  std::uint32_t will_delay_s = 0;
  bool is_bridge = false;  ///< Mosquitto's extension before version 5: the high bit of the protocol level
};

struct publish_packet {
  message_view message;
  std::uint16_t packet_id = 0;
  bool duplicate = false;
  std::uint16_t topic_alias = 0;
  std::span<const std::uint32_t> subscription_ids = {};  ///< only a server sends them
};

/// PUBACK, PUBREC, PUBREL or PUBCOMP.
struct ack_packet {
  packet_type type = packet_type::puback;
  std::uint16_t packet_id = 0;
  reason code = reason::success;
};

enum class retain_handling : std::uint8_t { send, send_if_new, skip };

struct filter_request {
  std::string_view filter;
  std::uint8_t qos = 0;
  bool no_local = false, retain_as_published = false;
  retain_handling retained = retain_handling::send;
};

struct subscribe_packet {
  std::uint16_t packet_id = 0;
  std::vector<filter_request> filters = {};
  std::uint32_t subscription_id = 0;
  bytes_view user_properties = {};
};

struct unsubscribe_packet {
  std::uint16_t packet_id = 0;
  std::vector<std::string_view> filters = {};
};

struct ping_packet {};

struct disconnect_packet {
  reason code = reason::success;
  std::optional<std::uint32_t> session_expiry_s = {};
};

using client_packet = std::variant<connect_packet, publish_packet, ack_packet, subscribe_packet, unsubscribe_packet,
                                   ping_packet, disconnect_packet>;

/// Why a packet is invalid.
struct packet_fault {
  reason code;
  std::string_view detail;  ///< a literal
};
template <class T>
using parsed = tl::expected<T, packet_fault>;

/// The size of the packet that `input` starts with, from its fixed header alone. 0 if that header is incomplete.
parsed<std::size_t> packet_size(bytes_view input);

/// Decodes one whole packet from a client. A CONNECT sets `protocol`, even if the rest of it is invalid.
parsed<client_packet> decode(bytes_view packet, version& protocol, bytes& scratch);

std::size_t encoded_size(const publish_packet& packet, version protocol);
void append_publish(bytes& to, const publish_packet& packet, version protocol);

// Of the packets below, versions before 5 omit what they cannot express.

void append_ack(bytes& to, const ack_packet& packet, version protocol, bytes_view properties = {});
void append_connack(bytes& to, bool session_present, reason code, version protocol, bytes_view properties);
/// A SUBACK or UNSUBACK, with one reason code per filter.
void append_filter_ack(bytes& to, packet_type type, std::uint16_t packet_id, bytes_view codes, version protocol,
                       bytes_view properties = {});
void append_disconnect(bytes& to, reason code, version protocol, bytes_view properties);
/// Any packet, from its variable header and payload.
void append_packet(bytes& to, packet_type type, bytes_view body);

}  // namespace bv::mqtt
