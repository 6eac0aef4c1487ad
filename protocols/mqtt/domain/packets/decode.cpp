// Section 4.13 of MQTT 5 distinguishes a malformed packet, which cannot be parsed, from a protocol error, which can be
// parsed but is not allowed.
#include <initializer_list>

#include "protocols/mqtt/domain/packets/packet.hpp"
#include "protocols/mqtt/domain/packets/topics.hpp"

namespace bv::mqtt {
namespace {

tl::unexpected<packet_fault> fault(reason code, std::string_view detail) {
  return tl::unexpected(packet_fault{code, detail});
}
tl::unexpected<packet_fault> malformed(std::string_view detail) { return fault(reason::malformed_packet, detail); }
tl::unexpected<packet_fault> not_allowed(std::string_view detail) { return fault(reason::protocol_error, detail); }
tl::unexpected<packet_fault> unreadable() {
  return malformed("the packet is truncated, or has a string that is not UTF-8 or contains U+0000");
}

tl::unexpected<packet_fault> undefined_code() { return not_allowed("the reason code is not defined for this packet"); }

/// Success is defined for all packets.
bool is_one_of(reason code, std::string_view others) {
  return code == reason::success || others.find(static_cast<char>(code)) != others.npos;
}
/// Table 3-10 of MQTT 5. It includes those of servers, which some clients send too.
constexpr std::string_view disconnect_codes =
    "\x04\x80\x81\x82\x83\x87\x89\x8B\x8C\x8D\x8E\x8F\x90\x93\x94\x95\x96\x97\x98\x99\x9A\x9B\x9C\x9D\x9E\x9F\xA0\xA1"
    "\xA2";

constexpr std::uint64_t set_of(std::initializer_list<property> ids) {
  std::uint64_t set = 0;
  for (const auto id : ids) set |= std::uint64_t{1} << static_cast<unsigned>(id);
  return set;
}

constexpr auto forwarded_properties =
    set_of({property::payload_format, property::content_type, property::response_topic, property::correlation_data,
            property::user_property});
constexpr auto message_properties = forwarded_properties | set_of({property::message_expiry});
constexpr auto flag_properties =
    set_of({property::payload_format, property::request_problem_information, property::request_response_information});
constexpr auto positive_properties =
    set_of({property::subscription_id, property::receive_maximum, property::maximum_packet_size});

class packet_decoder {
 public:
  packet_decoder(bytes_view body, version& protocol, bytes& scratch)
      : from_(body), protocol_(protocol), scratch_(scratch) {}

  parsed<client_packet> connect();
  parsed<client_packet> publish(unsigned flags);
  parsed<client_packet> ack(packet_type type);
  parsed<client_packet> subscribe();
  parsed<client_packet> unsubscribe();
  parsed<client_packet> disconnect();

  /// Checks that the packet was read exactly to its end.
  parsed<client_packet> finish(client_packet packet) const {
    if (!from_.ok()) return unreadable();
    if (!from_.rest().empty()) return malformed("the packet has bytes after its last field");
    return packet;
  }

 private:
  /// Calls `take` for each property. User properties are allowed everywhere.
  template <class Take>
  parsed<void> properties(std::uint64_t allowed, Take take) {
    if (protocol_ != version::v5) return {};
    wire_reader list(from_.take(from_.variable_integer()));
    std::uint64_t seen = 0;
    while (!list.rest().empty()) {
      property_value value;
      if (!read_property(list, value)) return malformed("a property is unknown or malformed");
      const auto id = value.id == property::user_property ? 0 : set_of({value.id});
      if ((id & ~allowed) != 0) return malformed("a property is not allowed in this packet");
      if ((id & seen) != 0) return not_allowed("a property is repeated");
      if (((id & flag_properties) != 0 && value.number > 1) || ((id & positive_properties) != 0 && value.number == 0))
        return not_allowed("a property has a value outside its range");
      if (value.id == property::response_topic && !is_valid_topic(value.data))
        return not_allowed("the response topic is not a valid topic name");
      seen |= id;
      take(value);
    }
    return {};
  }

  void add_to_message(message_view& message, const property_value& value) {
    if (value.id == property::message_expiry) message.lifetime_s = value.number == 0 ? 1 : value.number;
    if ((set_of({value.id}) & forwarded_properties) != 0) message.properties = scratch_.append(value.encoded);
  }

  parsed<void> connect_properties(connect_packet& packet);
  parsed<void> will(connect_packet& packet, unsigned flags);

  wire_reader from_;
  version& protocol_;
  bytes& scratch_;
};

parsed<void> packet_decoder::connect_properties(connect_packet& packet) {
  constexpr auto allowed =
      set_of({property::session_expiry, property::receive_maximum, property::maximum_packet_size,
              property::topic_alias_maximum, property::request_response_information,
              property::request_problem_information, property::authentication_method, property::authentication_data});
  bool has_method = false, has_data = false;
  const auto read = properties(allowed, [&](const property_value& value) {
    const auto number = static_cast<std::uint16_t>(value.number);
    switch (value.id) {
      case property::session_expiry: packet.session_expiry_s = value.number; break;
      case property::receive_maximum: packet.receive_max = number; break;
      case property::maximum_packet_size: packet.packet_size_bytes_max = value.number; break;
      case property::topic_alias_maximum: packet.topic_alias_max = number; break;
      case property::request_response_information: packet.wants_response_information = number == 1; break;
      case property::request_problem_information: packet.wants_problem_information = number == 1; break;
      case property::authentication_method: has_method = true; break;
      case property::authentication_data: has_data = true; break;
      default: break;
    }
  });
  if (read && has_method)
    return fault(reason::bad_authentication_method,
                 "enhanced authentication is not supported; send a token as the password");
  if (read && has_data) return not_allowed("authentication data needs an authentication method");
  return read;
}

parsed<void> packet_decoder::will(connect_packet& packet, unsigned flags) {
  message_view message{.topic = {}, .qos = static_cast<std::uint8_t>(flags >> 3U & 3U), .retain = (flags & 0x20U) != 0};
  if ((flags & 0x04U) == 0) {
    if ((message.qos > 0 || message.retain) && protocol_ != version::v3_1)
      return malformed("will QoS or will retain is set without a will");
    return {};
  }
  if (message.qos > 2) return malformed("the will QoS is 3");
  const auto read = properties(message_properties | set_of({property::will_delay}), [&](const property_value& value) {
    if (value.id == property::will_delay) packet.will_delay_s = value.number;
    add_to_message(message, value);
  });
  if (!read) return read;
  message.topic = from_.text();
  message.payload = from_.binary();
  if (!from_.ok()) return unreadable();
  if (!is_valid_topic(message.topic)) return fault(reason::topic_name_invalid, topic_rule);
  packet.will = message;
  return {};
}

parsed<client_packet> packet_decoder::connect() {
  const auto name = from_.text();
  const unsigned level_byte = from_.byte(), level = level_byte & 0x7FU;
  if (!from_.ok()) return unreadable();
  if (name != "MQTT" && name != "MQIsdp") return malformed("the protocol name is not MQTT");
  if (level < 3 || level > 5 || (level == 3) != (name == "MQIsdp"))
    return fault(reason::unsupported_version, "the supported versions are 3.1, 3.1.1 and 5");
  protocol_ = static_cast<version>(level);
  const unsigned flags = from_.byte();
  const bool has_user_name = (flags & 0x80U) != 0, has_password = (flags & 0x40U) != 0;
  if ((flags & 1U) != 0 && protocol_ != version::v3_1) return malformed("the reserved flag of CONNECT is set");
  if (protocol_ != version::v5 && has_password && !has_user_name) return malformed("a password needs a user name");
  connect_packet packet{.protocol = protocol_, .clean_start = (flags & 2U) != 0, .keep_alive_s = from_.two_bytes()};
  packet.is_bridge = level_byte != level;
  if (protocol_ != version::v5 && !packet.clean_start) packet.session_expiry_s = UINT32_MAX;
  if (const auto read = connect_properties(packet); !read) return tl::unexpected(read.error());
  packet.client_id = from_.text();
  if (const auto read = will(packet, flags); !read) return tl::unexpected(read.error());
  if (has_user_name) packet.user_name = from_.text();
  if (has_password) packet.password = from_.binary();
  return finish(packet);
}

parsed<client_packet> packet_decoder::publish(unsigned flags) {
  publish_packet packet{.message = {.topic = from_.text(),
                                    .qos = static_cast<std::uint8_t>(flags >> 1U & 3U),
                                    .retain = (flags & 1U) != 0},
                        .duplicate = (flags & 8U) != 0};
  auto& message = packet.message;
  if (message.qos > 2) return malformed("the QoS is 3");
  if (message.qos == 0 && packet.duplicate) return malformed("the DUP flag is set with QoS 0");
  if (message.qos > 0) packet.packet_id = from_.two_bytes();
  bool has_alias = false, has_subscription_id = false;
  constexpr auto allowed = message_properties | set_of({property::topic_alias, property::subscription_id});
  const auto read = properties(allowed, [&](const property_value& value) {
    has_alias |= value.id == property::topic_alias;
    has_subscription_id |= value.id == property::subscription_id;
    if (value.id == property::topic_alias) packet.topic_alias = static_cast<std::uint16_t>(value.number);
    add_to_message(message, value);
  });
  if (!read) return tl::unexpected(read.error());
  if (!from_.ok()) return unreadable();
  if (has_subscription_id) return not_allowed("only a server sends subscription identifiers in PUBLISH");
  if (message.qos > 0 && packet.packet_id == 0) return not_allowed("the packet identifier is 0");
  if (has_alias && packet.topic_alias == 0) return fault(reason::topic_alias_invalid, "the topic alias is 0");
  if (message.topic.empty() && !has_alias) return not_allowed("the topic is empty and has no alias");
  if (!message.topic.empty() && !is_valid_topic(message.topic)) return fault(reason::topic_name_invalid, topic_rule);
  message.payload = from_.rest();
  return packet;
}

parsed<client_packet> packet_decoder::ack(packet_type type) {
  ack_packet packet{type, from_.two_bytes()};
  if (protocol_ == version::v5 && !from_.rest().empty()) packet.code = static_cast<reason>(from_.byte());
  if (!from_.rest().empty())
    if (const auto read = properties(set_of({property::reason_string}), [](const property_value&) {}); !read)
      return tl::unexpected(read.error());
  if (from_.ok() && packet.packet_id == 0) return not_allowed("the packet identifier is 0");
  const bool follows_publish = type == packet_type::puback || type == packet_type::pubrec;
  if (!is_one_of(packet.code, follows_publish ? "\x10\x80\x83\x87\x90\x91\x97\x99" : "\x92")) return undefined_code();
  return finish(packet);
}

parsed<client_packet> packet_decoder::subscribe() {
  subscribe_packet packet{from_.two_bytes()};
  const auto read = properties(set_of({property::subscription_id}), [&](const property_value& value) {
    if (value.id == property::subscription_id) packet.subscription_id = value.number;
    if (value.id == property::user_property) packet.user_properties = scratch_.append(value.encoded);
  });
  if (!read) return tl::unexpected(read.error());
  while (!from_.rest().empty()) {
    const auto filter = from_.text();
    const unsigned options = from_.byte(), qos = options & 3U, retained = options >> 4U & 3U;
    if (options > (protocol_ == version::v5 ? 0x3FU : 2U)) return malformed("a reserved subscription option is set");
    if (qos > 2 || retained > 2) return not_allowed("the QoS or the retain handling is 3");
    const bool no_local = (options & 4U) != 0;
    if (no_local && is_shared(filter)) return not_allowed("a shared subscription cannot have the option No Local");
    packet.filters.push_back({filter, static_cast<std::uint8_t>(qos), no_local, (options & 8U) != 0,
                              static_cast<retain_handling>(retained)});
  }
  if (from_.ok() && (packet.packet_id == 0 || packet.filters.empty()))
    return not_allowed("SUBSCRIBE needs a packet identifier and a topic filter");
  return finish(std::move(packet));
}

parsed<client_packet> packet_decoder::unsubscribe() {
  unsubscribe_packet packet{from_.two_bytes()};
  if (const auto read = properties(0, [](const property_value&) {}); !read) return tl::unexpected(read.error());
  while (!from_.rest().empty()) packet.filters.push_back(from_.text());
  if (from_.ok() && (packet.packet_id == 0 || packet.filters.empty()))
    return not_allowed("UNSUBSCRIBE needs a packet identifier and a topic filter");
  return finish(std::move(packet));
}

parsed<client_packet> packet_decoder::disconnect() {
  disconnect_packet packet;
  if (protocol_ == version::v5 && !from_.rest().empty()) packet.code = static_cast<reason>(from_.byte());
  if (!is_one_of(packet.code, disconnect_codes)) return undefined_code();
  if (from_.rest().empty()) return finish(packet);
  constexpr auto allowed = set_of({property::session_expiry, property::reason_string, property::server_reference});
  const auto read = properties(allowed, [&](const property_value& value) {
    if (value.id == property::session_expiry) packet.session_expiry_s = value.number;
  });
  return read ? finish(packet) : tl::unexpected(read.error());
}

}  // namespace

parsed<std::size_t> packet_size(bytes_view input) {
  constexpr std::size_t header_bytes_max = 5;
  wire_reader header(input);
  header.byte();
  const auto remaining = header.variable_integer();
  if (header.ok()) return input.size() - header.rest().size() + remaining;
  if (input.size() < header_bytes_max) return 0;
  return malformed("the remaining length has more than four bytes");
}

parsed<client_packet> decode(bytes_view packet, version& protocol, bytes& scratch) {
  wire_reader header(packet);
  const unsigned first = header.byte(), flags = first & 0x0FU;
  const auto type = static_cast<packet_type>(first >> 4U);
  header.variable_integer();
  scratch.clear();
  packet_decoder decoder(header.rest(), protocol, scratch);
  if (type == packet_type::publish) return decoder.publish(flags);
  const bool has_flag =
      type == packet_type::pubrel || type == packet_type::subscribe || type == packet_type::unsubscribe;
  // Version 3.1 sets DUP when it repeats a packet, and leaves the other flags unused.
  const bool is_v3_1 =
      type == packet_type::connect ? header.rest().substr(0, 8).ends_with("MQIsdp") : protocol == version::v3_1;
  if (!is_v3_1 && flags != (has_flag ? 2U : 0U)) return malformed("the flags of the fixed header are invalid");
  switch (type) {
    case packet_type::connect: return decoder.connect();
    case packet_type::puback:
    case packet_type::pubrec:
    case packet_type::pubrel:
    case packet_type::pubcomp: return decoder.ack(type);
    case packet_type::subscribe: return decoder.subscribe();
    case packet_type::unsubscribe: return decoder.unsubscribe();
    case packet_type::pingreq: return decoder.finish(ping_packet{});
    case packet_type::disconnect: return decoder.disconnect();
    case packet_type::none: return malformed("the packet type is 0");
    default: return not_allowed("a client cannot send this type of packet");
  }
}

}  // namespace bv::mqtt
