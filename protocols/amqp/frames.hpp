// AMQP 0-9-1 frames (section 4.2 of the specification), without I/O. librabbitmq encodes and decodes their contents.
//
// Its own connections are not used. In version 0.11 a write to a blocked broker cannot be interrupted and hides the
// broker's notification, each message takes three system calls, and TLS ignores the IP addresses in a certificate.
#pragma once

#if __has_include(<rabbitmq-c/amqp.h>)
#include <rabbitmq-c/amqp.h>
#include <rabbitmq-c/framing.h>
#else
#include <amqp.h>
#include <amqp_framing.h>
#endif

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace bv::amqp {

inline constexpr std::size_t frame_size_bytes_min = 4096, frame_size_bytes_max = std::size_t{128} << 10;
inline constexpr std::size_t short_string_size_bytes_max = 255;
/// Each connection has one channel.
inline constexpr std::uint16_t channel_number = 1;

inline amqp_bytes_t as_amqp(std::string_view text) { return {text.size(), const_cast<char*>(text.data())}; }
inline std::string_view as_view(amqp_bytes_t text) { return {static_cast<const char*>(text.bytes), text.len}; }

/// A field table that refers to the texts given to it.
class field_table {
 public:
  field_table& text(std::string_view name, std::string_view value);
  field_table& number(std::string_view name, std::int64_t value);
  field_table& flag(std::string_view name);
  field_table& nested(std::string_view name, field_table& value);
  field_table& add(const amqp_table_entry_t& entry);
  void clear() { entries_.clear(); }
  /// Valid until the next change.
  amqp_table_t view() { return {static_cast<int>(entries_.size()), entries_.data()}; }

 private:
  std::vector<amqp_table_entry_t> entries_;
};

/// The bytes that wait to be sent.
class frame_writer {
 public:
  void protocol_header();
  void heartbeat();
  /// `fields` is librabbitmq's struct for `method`. False, without effect, if a field or the frame is too large.
  [[nodiscard]] bool method(amqp_method_number_t method, void* fields);
  /// False as above.
  [[nodiscard]] bool publish(std::string_view exchange, std::string_view routing_key, bool mandatory,
                             amqp_basic_properties_t properties, std::string_view body);

  void limit_frames(std::size_t size_bytes);
  [[nodiscard]] std::string_view unsent() const { return std::string_view(buffer_).substr(sent_); }
  void mark_sent(std::size_t size_bytes);

 private:
  void frame(std::uint8_t type, std::uint16_t channel, std::string_view prefix, std::string_view payload);

  std::size_t payload_size_bytes_max_ = frame_size_bytes_min - 8;
  std::string scratch_ = std::string(frame_size_bytes_max, '\0');
  std::string buffer_;
  std::size_t sent_ = 0;
};

/// A method from the broker, with the fields that we use and with its content, if it has any.
struct broker_method {
  amqp_method_number_t id = 0;
  std::uint64_t tag = 0;     ///< deliver, ack, nack
  bool multiple = false;     ///< ack, nack
  std::uint32_t number = 0;  ///< close, return: the reply code; tune: the largest frame; start: the major version
  std::string text = {};     ///< close, return: the reply text; blocked: the reason
  std::string exchange = {}, routing_key = {};
  std::string properties = {};  ///< encoded, so that invalid ones affect only their message
  std::string body = {};
};

/// Memory for what librabbitmq decodes.
class decoding_pool {
 public:
  decoding_pool();
  decoding_pool(const decoding_pool&) = delete;
  decoding_pool& operator=(const decoding_pool&) = delete;
  ~decoding_pool();

  /// Both refer to `encoded`, and are valid until the next call of either. Null if it is invalid or too large.
  const void* method(amqp_method_number_t id, std::string_view encoded);
  const amqp_basic_properties_t* properties(std::string_view encoded);

 private:
  amqp_pool_t pool_{};
};

class frame_reader {
 public:
  /// Appends the methods that `bytes` completes. Error `amqp_protocol_error`, after which it must not be used.
  result<void> read(std::string_view bytes, std::vector<broker_method>& methods);

 private:
  result<void> read_method(std::string_view payload, std::vector<broker_method>& methods);
  result<void> read_content(std::uint8_t type, std::string_view payload, std::vector<broker_method>& methods);

  decoding_pool pool_;
  std::string buffer_;
  std::optional<broker_method> incomplete_;       ///< waits for its content
  std::optional<std::uint64_t> body_size_bytes_;  ///< known from the content header
};

}  // namespace bv::amqp
