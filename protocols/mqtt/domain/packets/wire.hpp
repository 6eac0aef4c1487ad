// The data types of MQTT 5, section 1.5, and its properties, section 2.2.2.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/bytes.hpp"

namespace bv::mqtt {

enum class property : std::uint8_t {
  payload_format = 0x01,
  message_expiry = 0x02,
  content_type = 0x03,
  response_topic = 0x08,
  correlation_data = 0x09,
  subscription_id = 0x0B,
  session_expiry = 0x11,
  assigned_client_id = 0x12,
  server_keep_alive = 0x13,
  authentication_method = 0x15,
  authentication_data = 0x16,
  request_problem_information = 0x17,
  will_delay = 0x18,
  request_response_information = 0x19,
  response_information = 0x1A,
  server_reference = 0x1C,
  reason_string = 0x1F,
  receive_maximum = 0x21,
  topic_alias_maximum = 0x22,
  topic_alias = 0x23,
  user_property = 0x26,
  maximum_packet_size = 0x27,
};

/// Reads values from a packet. After a read past the end or of an invalid value, ok() is false and reads return zero.
class wire_reader {
 public:
  explicit wire_reader(bytes_view data) : rest_(data) {}

  [[nodiscard]] bool ok() const { return ok_; }
  [[nodiscard]] bytes_view rest() const { return rest_; }

  bytes_view take(std::size_t size_bytes) {
    if (size_bytes > rest_.size()) return fail();
    const auto taken = rest_.substr(0, size_bytes);
    rest_.remove_prefix(size_bytes);
    return taken;
  }
  std::uint8_t byte() { return static_cast<std::uint8_t>(big_endian(1)); }
  std::uint16_t two_bytes() { return static_cast<std::uint16_t>(big_endian(2)); }
  std::uint32_t four_bytes() { return big_endian(4); }
  std::uint32_t variable_integer();
  bytes_view binary() { return take(two_bytes()); }
  /// Must be UTF-8 without U+0000.
  std::string_view text();

 private:
  std::uint32_t big_endian(std::size_t size_bytes) {
    std::uint32_t value = 0;
    for (const char part : take(size_bytes)) value = value << 8U | static_cast<unsigned char>(part);
    return value;
  }
  bytes_view fail() {
    ok_ = false;
    return rest_ = {};
  }

  bytes_view rest_;
  bool ok_ = true;
};

struct property_value {
  property id{};
  std::uint32_t number = 0;
  bytes_view data = {};        ///< of a string or binary property; the name of a user property
  bytes_view user_value = {};  ///< of a user property
  bytes_view encoded = {};     ///< the whole property
};

/// Reads the next property. False if it is unknown or malformed.
bool read_property(wire_reader& from, property_value& into);

/// Lookups in encoded properties that have been validated. Empty if the property is absent.
bytes_view find_property(bytes_view properties, property id);
std::string_view find_user_property(bytes_view properties, std::string_view name);

inline void append_two_bytes(bytes& to, std::size_t value) {
  to += static_cast<char>(value >> 8U);
  to += static_cast<char>(value);
}
inline void append_binary(bytes& to, bytes_view data) {
  append_two_bytes(to, data.size());
  to += data;
}
void append_variable_integer(bytes& to, std::size_t value);
constexpr std::size_t variable_integer_size(std::size_t value) {
  return value < (1U << 7U) ? 1 : value < (1U << 14U) ? 2 : value < (1U << 21U) ? 3 : 4;
}

void append_property(bytes& to, property id, std::uint32_t number);
void append_property(bytes& to, property id, bytes_view data);
void append_user_property(bytes& to, std::string_view name, std::string_view value);

}  // namespace bv::mqtt
