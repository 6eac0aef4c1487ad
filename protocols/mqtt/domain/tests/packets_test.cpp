// covers: protocols/mqtt/domain/packets/*.cpp
#include <doctest/doctest.h>

#include <set>

#include "protocols/mqtt/domain/packets/client_packets.hpp"
#include "protocols/mqtt/domain/packets/filter_tree.hpp"
#include "runtime/random.hpp"

namespace bv::mqtt {
namespace {

using namespace std::string_literals;

reason fault_of(const bytes& packet, version protocol = version::v5) {
  bytes scratch;
  const auto decoded = decode(packet, protocol, scratch);
  return decoded ? reason::success : decoded.error().code;
}

std::string random_levels(runtime::random_source& random, std::initializer_list<const char*> levels) {
  std::string text;
  for (auto count = 1 + random.below(4); count > 0; --count)
    text.append(levels.begin()[random.below(levels.size())]).append(count > 1 ? "/" : "");
  return text;
}

TEST_CASE("packets: the size follows from the fixed header alone") {
  CHECK(packet_size("").value() == 0);
  CHECK(packet_size("\x30\x80").value() == 0);
  CHECK(packet_size("\xC0\x00"s).value() == 2);
  CHECK(packet_size("\x30\x80\x01").value() == 131);
  CHECK(packet_size("\x30\xFF\xFF\xFF\x7F").value() == 268'435'460);
  CHECK(packet_size("\x30\xFF\xFF\xFF\xFF").error().code == reason::malformed_packet);
}

TEST_CASE("packets: each invalid packet has the reason code of the standard") {
  const std::pair<bytes, reason> cases[] = {
      {"\x00\x00"s, reason::malformed_packet},                          // type 0
      {"\x20\x03\x00\x00\x00"s, reason::protocol_error},                // CONNACK
      {"\xC1\x00"s, reason::malformed_packet},                          // a reserved flag
      {"\xC0\x01\x00"s, reason::malformed_packet},                      // a byte after PINGREQ
      {"\x36\x06\x00\x01t\x00\x01\x00"s, reason::malformed_packet},     // QoS 3
      {"\x38\x04\x00\x01t\x00"s, reason::malformed_packet},             // DUP with QoS 0
      {"\x32\x06\x00\x01t\x00\x00\x00"s, reason::protocol_error},       // packet identifier 0
      {"\x30\x04\x00\x01#\x00"s, reason::topic_name_invalid},           // a wildcard
      {"\x30\x03\x00\x00\x00"s, reason::protocol_error},                // neither topic nor alias
      {"\x30\x04\x00\x01\x00\x00"s, reason::malformed_packet},          // U+0000
      {"\x30\x06\x00\x03\xED\xA0\x80\x00"s, reason::malformed_packet},  // a surrogate
      {"\x30\x07\x00\x01t\x03\x23\x00\x00"s, reason::topic_alias_invalid},
      {"\x30\x08\x00\x01t\x04\x01\x00\x01\x00"s, reason::protocol_error},       // a repeated property
      {"\x30\x06\x00\x01t\x02\x01\x02"s, reason::protocol_error},               // payload format 2
      {"\x30\x07\x00\x01t\x03\x21\x00\x01"s, reason::malformed_packet},         // a property of CONNECT
      {"\x30\x04\x00\x01t\x09"s, reason::malformed_packet},                     // properties beyond the end
      {"\x30\x08\x00\x01t\x04\x08\x00\x01+"s, reason::protocol_error},          // a wildcard in the response topic
      {"\x82\x03\x00\x01\x00"s, reason::protocol_error},                        // SUBSCRIBE without a filter
      {"\x82\x07\x00\x01\x00\x00\x01t\x40"s, reason::malformed_packet},         // a reserved option
      {"\x82\x09\x00\x01\x02\x0B\x00\x00\x01t\x00"s, reason::protocol_error},   // subscription identifier 0
      {"\x82\x10\x00\x01\x00\x00\x0A$share/g/t\x04"s, reason::protocol_error},  // shared with No Local
      {"\x60\x02\x00\x01"s, reason::malformed_packet},                          // PUBREL without its flag
      {"\x10\x0D\x00\x04MQTT\x06\x02\x00\x00\x00\x00\x00"s, reason::unsupported_version},
      {"\x10\x0D\x00\x04MQTT\x05\x03\x00\x00\x00\x00\x00"s, reason::malformed_packet},  // the reserved flag
      {"\x10\x11\x00\x04MQTT\x05\x02\x00\x00\x04\x15\x00\x01x\x00\x00"s, reason::bad_authentication_method},
  };
  for (const auto& [packet, expected] : cases) {
    CAPTURE(&packet - &cases[0].first);
    REQUIRE(packet_size(packet).value() == packet.size());
    CHECK(fault_of(packet) == expected);
  }
}

TEST_CASE("packets: a reason code that the type of packet does not have is replaced") {
  bytes sent;
  append_disconnect(sent, reason::server_unavailable, version::v5, {});
  append_ack(sent, {packet_type::puback, 1, reason::session_taken_over}, version::v5);
  append_ack(sent, {packet_type::pubcomp, 1, reason::session_taken_over}, version::v5);
  append_filter_ack(sent, packet_type::suback, 1, "\x01\x89\x87", version::v5);
  CHECK(sent ==
        "\xE0\x02\x89\x00"
        "\x40\x04\x00\x01\x80\x00"
        "\x70\x04\x00\x01\x92\x00"
        "\x90\x06\x00\x01\x00\x01\x80\x87"s);
}

TEST_CASE("packets: a CONNECT is rejected wherever it is cut") {
  const auto packet =
      encode_connect({.client_id = "sensor", .session_expiry_s = 60, .will = message_view{"gone", "yes", {}, 1}});
  REQUIRE(fault_of(packet) == reason::success);
  for (std::size_t size = 2; size < packet.size(); ++size) CHECK(is_failure(fault_of(packet.substr(0, size))));
}

TEST_CASE("packets: an encoded PUBLISH decodes to the same message") {
  runtime::random_source random(1);
  for (int round = 0; round < 500; ++round) {
    auto protocol = random.below(2) == 0 ? version::v5 : version::v3_1_1;
    const auto topic = "t" + random_levels(random, {"a", "", "ü"});
    const bytes payload(random.below(3) == 0 ? random.below(20'000) : random.below(200), '\xFF');
    bytes properties, encoded, scratch;
    for (auto count = protocol == version::v5 ? random.below(3) : 0; count > 0; --count)
      append_user_property(properties, "name", std::string(random.below(100), 'v'));
    const auto qos = static_cast<std::uint8_t>(random.below(3));
    const auto lifetime_s = static_cast<std::uint32_t>(protocol == version::v5 ? random.below(2) * random.next() : 0);
    const publish_packet sent{{topic, payload, properties, qos, random.below(2) == 0, lifetime_s},
                              static_cast<std::uint16_t>(qos > 0 ? 1 + random.below(65535) : 0)};
    append_publish(encoded, sent, protocol);
    REQUIRE(encoded.size() == encoded_size(sent, protocol));
    REQUIRE(packet_size(encoded).value() == encoded.size());
    const auto read = std::get<publish_packet>(decode(encoded, protocol, scratch).value());
    const auto fields = [](const publish_packet& of) {
      const auto& message = of.message;
      return std::tuple(message.topic, message.payload, message.properties, message.qos, message.retain,
                        message.lifetime_s, of.packet_id);
    };
    REQUIRE(fields(read) == fields(sent));
  }
}

TEST_CASE("topics: filters are valid and match as in section 4.7") {
  for (const char* filter : {"#", "+", "a/#", "+/+", "/", "a//b", "$share/g/#", "$SYS/#"})
    CHECK(is_valid_filter(filter));
  for (const char* filter : {"", "a#", "a/#/b", "a+", "$share/g", "$share//a", "$share/+/a", "$share/g/"})
    CHECK_FALSE(is_valid_filter(filter));
  CHECK(is_valid_topic(std::string(63, '/')));
  CHECK_FALSE(is_valid_topic(std::string(64, '/')));
  CHECK_FALSE(is_valid_topic(std::string(1025, 'a')));
  CHECK(matches("a/#", "a"));
  CHECK(matches("+/+", "/a"));
  CHECK(matches("a/+", "a/"));
  CHECK(matches("$a/#", "$a/b"));
  CHECK_FALSE(matches("a/+", "a"));
  CHECK_FALSE(matches("+", "/a"));
  CHECK_FALSE(matches("#", "$a"));
  CHECK_FALSE(matches("+/b", "$a/b"));
}

TEST_CASE("topics: the tree finds exactly the filters that match") {
  runtime::random_source random(2);
  filter_tree<std::string> tree;
  std::set<std::string> filters;
  for (int round = 0; round < 2000; ++round) {
    if (const auto filter = random_levels(random, {"a", "b", "", "$a", "+", "#"}); is_valid_filter(filter)) {
      const bool added = filters.insert(filter).second;
      if (!added) filters.erase(filter);
      tree.update(filter, [&](std::string& value) { value = added ? filter : ""; });
    }
    const auto topic = random_levels(random, {"a", "b", "", "$a"});
    std::multiset<std::string> found, expected;
    tree.match(topic, [&](const std::string& filter) { found.insert(filter); });
    for (const auto& filter : filters)
      if (matches(filter, topic)) expected.insert(filter);
    REQUIRE(found == expected);
    for (const auto& filter : found) REQUIRE(topic.starts_with(literal_prefix(filter)));
  }
  for (const auto& filter : filters) tree.update(filter, [](std::string& value) { value.clear(); });
  CHECK(tree.empty());
}

}  // namespace
}  // namespace bv::mqtt
