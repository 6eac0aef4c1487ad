// covers: protocols/amqp/messages.cpp
#include "protocols/amqp/frames.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <random>

#include "protocols/amqp/confirms.hpp"
#include "protocols/amqp/messages.hpp"

namespace bv::amqp {
namespace {

using namespace std::string_literals;

std::string big_endian(std::uint64_t value, int size) {
  std::string bytes;
  for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) bytes += static_cast<char>(value >> shift);
  return bytes;
}

std::string raw_frame(char type, const std::string& payload) {
  return type + big_endian(1, 2) + big_endian(payload.size(), 4) + payload + '\xce';
}

/// basic.deliver with the tag 7, from the exchange "x" with the routing key "key".
std::string raw_deliver() { return raw_frame(1, "\0\x3c\0\x3c\x01t"s + big_endian(7, 8) + "\0\x01x\x03key"s); }

std::string raw_header(std::uint64_t body_size, const std::string& properties = "\0\0"s) {
  return raw_frame(2, "\0\x3c\0\0"s + big_endian(body_size, 8) + properties);
}

/// What a consumer would receive of the one message that was published.
broker_method as_delivered(const frame_writer& published) {
  const auto bytes = published.unsent();
  frame_reader reader;
  std::vector<broker_method> methods;
  REQUIRE(reader.read(raw_deliver().append(bytes.substr(bytes.find('\xce') + 1)), methods));
  REQUIRE(methods.size() == 1);
  return methods.front();
}

std::map<std::string, std::string> text_headers(const amqp_basic_properties_t& properties) {
  std::map<std::string, std::string> headers;
  for (int i = 0; i < properties.headers.num_entries; ++i)
    headers.emplace(as_view(properties.headers.entries[i].key),
                    as_view(properties.headers.entries[i].value.value.bytes));
  return headers;
}

}  // namespace

TEST_CASE("amqp frames: a message is read wherever the stream is split") {
  const auto ack = raw_frame(1, "\0\x3c\0\x50"s + big_endian(9, 8) + "\x01");
  const auto stream = raw_deliver() + raw_header(5) + raw_frame(3, "he") + raw_frame(8, "") + raw_frame(3, "llo") +
                      ack + raw_deliver() + raw_header(0);
  for (std::size_t split = 0; split <= stream.size(); ++split) {
    frame_reader reader;
    std::vector<broker_method> methods;
    REQUIRE(reader.read(stream.substr(0, split), methods));
    REQUIRE(reader.read(stream.substr(split), methods));
    REQUIRE(methods.size() == 3);
    CHECK((methods[0].tag == 7 && methods[0].routing_key == "key" && methods[0].body == "hello"));
    CHECK((methods[1].id == AMQP_BASIC_ACK_METHOD && methods[1].tag == 9 && methods[1].multiple));
    CHECK(methods[2].body.empty());
  }
}

TEST_CASE("amqp frames: a stream that breaks the protocol is an error") {
  for (const auto& stream :
       {"HTTP/1.1 400 Bad Request"s, "AMQP\0\1\0\0"s, "\1\0\0\x7f\0\0\0"s, "\x08\0\0\0\0\0\0\0"s, raw_frame(1, "ab"),
        raw_frame(1, "\0\x3c\0\x50"s), raw_header(1), raw_deliver() + raw_frame(3, "a"), raw_deliver() + raw_deliver(),
        raw_deliver() + raw_frame(2, "a"), raw_deliver() + raw_header(1) + raw_frame(3, "ab"),
        raw_deliver() + raw_header(std::uint64_t{1} << 40)}) {
    std::vector<broker_method> methods;
    const auto outcome = frame_reader().read(stream, methods);
    REQUIRE_FALSE(outcome);
    CHECK(outcome.error().code == "amqp_protocol_error");
    CHECK(methods.empty());
  }
}

TEST_CASE("amqp frames: a body is split at the agreed frame size, and a message that cannot be sent leaves nothing") {
  frame_writer writer;
  const std::string body(4088 + 2, 'b'), long_text(5000, 'h');
  CHECK_FALSE(writer.publish("x", std::string(256, 'k'), true, {}, body));
  field_table headers;
  headers.text("name", long_text);
  CHECK_FALSE(writer.publish("x", "k", true, {._flags = AMQP_BASIC_HEADERS_FLAG, .headers = headers.view()}, body));
  REQUIRE(writer.publish("x", "k", true, {}, body));
  const auto expected = raw_frame(1, "\0\x3c\0\x28\0\0\x01x\x01k\x01"s) + raw_header(body.size()) +
                        raw_frame(3, body.substr(2)) + raw_frame(3, "bb");
  for (std::size_t sent = 0; sent + 1000 < expected.size(); sent += 1000) {
    CHECK(writer.unsent() == expected.substr(sent));
    writer.mark_sent(1000);
  }
}

TEST_CASE("amqp confirms: each message is confirmed once, in whatever order the confirms arrive") {
  for (unsigned seed = 1; seed <= 50; ++seed) {
    std::mt19937 random(seed);
    std::vector<std::uint64_t> tags(40);
    std::iota(tags.begin(), tags.end(), 1);
    confirm_window<std::uint64_t> window;
    for (const auto tag : tags) window.add(tag);
    std::ranges::shuffle(tags, random);
    std::vector<int> expected(41), counts(41);
    window.confirm(41, true, [&](std::uint64_t) { FAIL("this tag was not published"); });
    for (const auto tag : tags) {
      const bool multiple = random() % 8 == 0;
      for (auto covered = multiple ? 1 : tag; covered <= tag; ++covered) expected[covered] = 1;
      window.confirm(tag, multiple, [&](std::uint64_t message) { ++counts[message]; });
      REQUIRE(counts == expected);
      CHECK_FALSE(window.find([&](std::uint64_t message) { return message == tag; }));
    }
  }
}

TEST_CASE("amqp messages: an event is persistent and has its ID, and one that is too large is rejected") {
  const sink_settings sink{.exchange = "x", .message_size_bytes_max = 2};
  const std::string correlation(256, 'c');
  connector::message event{.id = "3-7", .type = "cart.cleared", .body = "{}", .correlation_id = correlation};
  event_encoder encoder(sink);
  frame_writer writer;
  REQUIRE(encoder.publish(event, writer));
  event.body = "{ }";
  CHECK(encoder.publish(event, writer).error().code == "amqp_message_too_large");

  const auto message = as_delivered(writer);
  decoding_pool pool;
  const auto& properties = *pool.properties(message.properties);
  CHECK(message.body == "{}");
  CHECK(as_view(properties.message_id) == "3-7");
  CHECK(properties.delivery_mode == AMQP_DELIVERY_PERSISTENT);
  CHECK(text_headers(properties).at("correlation-id") == correlation);
}

TEST_CASE("amqp messages: a dead letter has the reason, and nothing that would expire, reroute or reject it") {
  field_table headers;
  headers.text("origin", "erp").text("CC", "other").text("bv-error-code", "earlier");
  frame_writer producer, writer;
  REQUIRE(producer.publish("x", "k", false,
                           {._flags = AMQP_BASIC_HEADERS_FLAG | AMQP_BASIC_EXPIRATION_FLAG |
                                      AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_USER_ID_FLAG,
                            .headers = headers.view(),
                            .expiration = as_amqp("5"),
                            .message_id = as_amqp("m-1"),
                            .user_id = as_amqp("erp")},
                           "body"));
  const source_settings source{.queue = "q"};
  record_codec codec(source);
  const auto record = codec.to_record(1, as_delivered(producer));
  CHECK(record.source_id == "m-1");
  codec.publish({record, {error_kind::invalid, "bad_json", "not JSON"}}, writer);

  const auto letter = as_delivered(writer);
  decoding_pool pool;
  const auto& properties = *pool.properties(letter.properties);
  CHECK(letter.body == "body");
  CHECK(properties._flags == (AMQP_BASIC_HEADERS_FLAG | AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_DELIVERY_MODE_FLAG));
  CHECK(properties.headers.num_entries == 5);
  CHECK(text_headers(properties) == std::map<std::string, std::string>{{"bv-error-code", "bad_json"},
                                                                       {"bv-error-message", "not JSON"},
                                                                       {"bv-source-exchange", "x"},
                                                                       {"bv-source-queue", "q"},
                                                                       {"origin", "erp"}});
}

}  // namespace bv::amqp
