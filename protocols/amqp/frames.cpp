#include "protocols/amqp/frames.hpp"

#include <algorithm>
#include <charconv>
#include <span>
#include <utility>

namespace bv::amqp {
namespace {

constexpr std::size_t frame_header_size = 7, frame_overhead = 8, method_id_size = 4, content_header_size = 12;
/// RabbitMQ adds headers to a message, and then sends its properties in one frame even if that exceeds the agreed size.
constexpr std::size_t received_frame_size_bytes_max = 8 * frame_size_bytes_max;
constexpr std::uint64_t received_body_size_bytes_max = std::uint64_t{512} << 20;  ///< the most that RabbitMQ allows
/// librabbitmq decodes nested tables recursively, so this also bounds its stack.
constexpr std::size_t properties_size_bytes_max = std::size_t{32} << 10;

void put_big_endian(char* destination, std::uint64_t value, std::size_t size) {
  for (std::size_t i = 0; i < size; ++i) destination[i] = static_cast<char>(value >> (8 * (size - 1 - i)));
}

std::uint64_t get_big_endian(std::string_view bytes) {
  std::uint64_t value = 0;
  for (const char byte : bytes) value = value << 8 | static_cast<std::uint8_t>(byte);
  return value;
}

tl::unexpected<error> protocol_error(const std::string& what) {
  return failure(error_kind::unavailable, "amqp_protocol_error", "the broker sent " + what);
}

template <class Fields>
void copy_reply(const void* decoded, broker_method& method) {
  const auto& fields = *static_cast<const Fields*>(decoded);
  method.number = fields.reply_code;
  method.text = as_view(fields.reply_text);
}

template <class Fields>
void copy_route(const void* decoded, broker_method& method) {
  const auto& fields = *static_cast<const Fields*>(decoded);
  method.exchange = as_view(fields.exchange);
  method.routing_key = as_view(fields.routing_key);
}

template <class Fields>
void copy_confirm(const void* decoded, broker_method& method) {
  const auto& fields = *static_cast<const Fields*>(decoded);
  method.tag = fields.delivery_tag;
  method.multiple = fields.multiple != 0;
}

/// 0 if the broker names none.
std::uint32_t major_version_of(const amqp_table_t& server_properties) {
  std::uint32_t major = 0;
  for (const auto& [name, field] :
       std::span(server_properties.entries, static_cast<std::size_t>(server_properties.num_entries))) {
    if (as_view(name) != "version" || field.kind != AMQP_FIELD_KIND_UTF8) continue;
    const auto version = as_view(field.value.bytes);
    std::from_chars(version.data(), version.data() + version.size(), major);
  }
  return major;
}

broker_method copy_method(amqp_method_number_t id, const void* decoded) {
  broker_method method{.id = id};
  switch (id) {
    case AMQP_BASIC_ACK_METHOD: copy_confirm<amqp_basic_ack_t>(decoded, method); break;
    case AMQP_BASIC_NACK_METHOD: copy_confirm<amqp_basic_nack_t>(decoded, method); break;
    case AMQP_BASIC_DELIVER_METHOD:
      method.tag = static_cast<const amqp_basic_deliver_t*>(decoded)->delivery_tag;
      copy_route<amqp_basic_deliver_t>(decoded, method);
      break;
    case AMQP_BASIC_RETURN_METHOD:
      copy_reply<amqp_basic_return_t>(decoded, method);
      copy_route<amqp_basic_return_t>(decoded, method);
      break;
    case AMQP_CHANNEL_CLOSE_METHOD: copy_reply<amqp_channel_close_t>(decoded, method); break;
    case AMQP_CONNECTION_CLOSE_METHOD: copy_reply<amqp_connection_close_t>(decoded, method); break;
    case AMQP_CONNECTION_START_METHOD:
      method.number = major_version_of(static_cast<const amqp_connection_start_t*>(decoded)->server_properties);
      break;
    case AMQP_CONNECTION_TUNE_METHOD:
      method.number = static_cast<const amqp_connection_tune_t*>(decoded)->frame_max;
      break;
    case AMQP_CONNECTION_BLOCKED_METHOD:
      method.text = as_view(static_cast<const amqp_connection_blocked_t*>(decoded)->reason);
      break;
    default: break;
  }
  return method;
}

}  // namespace

field_table& field_table::text(std::string_view name, std::string_view value) {
  return add({as_amqp(name), {AMQP_FIELD_KIND_UTF8, {.bytes = as_amqp(value)}}});
}
field_table& field_table::number(std::string_view name, std::int64_t value) {
  return add({as_amqp(name), {AMQP_FIELD_KIND_I64, {.i64 = value}}});
}
field_table& field_table::flag(std::string_view name) {
  return add({as_amqp(name), {AMQP_FIELD_KIND_BOOLEAN, {.boolean = 1}}});
}
field_table& field_table::nested(std::string_view name, field_table& value) {
  return add({as_amqp(name), {AMQP_FIELD_KIND_TABLE, {.table = value.view()}}});
}
field_table& field_table::add(const amqp_table_entry_t& entry) {
  entries_.push_back(entry);
  return *this;
}

void frame_writer::protocol_header() { buffer_.append("AMQP\0\0\x09\x01", 8); }

void frame_writer::heartbeat() { frame(AMQP_FRAME_HEARTBEAT, 0, {}, {}); }

bool frame_writer::method(amqp_method_number_t method, void* fields) {
  const int size = amqp_encode_method(method, fields, {payload_size_bytes_max_ - method_id_size, scratch_.data()});
  if (size < 0) return false;
  char id[method_id_size];
  put_big_endian(id, method, sizeof id);
  frame(AMQP_FRAME_METHOD, method >> 16 == AMQP_CONNECTION_CLASS ? 0 : channel_number, {id, sizeof id},
        {scratch_.data(), static_cast<std::size_t>(size)});
  return true;
}

bool frame_writer::publish(std::string_view exchange, std::string_view routing_key, bool mandatory,
                           amqp_basic_properties_t properties, std::string_view body) {
  const auto size_before = buffer_.size();
  amqp_basic_publish_t fields{
      .exchange = as_amqp(exchange), .routing_key = as_amqp(routing_key), .mandatory = mandatory};
  if (!method(AMQP_BASIC_PUBLISH_METHOD, &fields)) return false;
  const int size = amqp_encode_properties(AMQP_BASIC_CLASS, &properties,
                                          {payload_size_bytes_max_ - content_header_size, scratch_.data()});
  if (size < 0) {
    buffer_.resize(size_before);
    return false;
  }
  char header[content_header_size] = {};
  put_big_endian(header, AMQP_BASIC_CLASS, 2);
  put_big_endian(header + 4, body.size(), 8);
  frame(AMQP_FRAME_HEADER, channel_number, {header, sizeof header}, {scratch_.data(), static_cast<std::size_t>(size)});
  for (std::size_t start = 0; start < body.size(); start += payload_size_bytes_max_)
    frame(AMQP_FRAME_BODY, channel_number, {}, body.substr(start, payload_size_bytes_max_));
  return true;
}

void frame_writer::limit_frames(std::size_t size_bytes) {
  payload_size_bytes_max_ = std::clamp(size_bytes, frame_size_bytes_min, frame_size_bytes_max) - frame_overhead;
}

void frame_writer::mark_sent(std::size_t size_bytes) {
  sent_ += size_bytes;
  if (sent_ < buffer_.size() - sent_) return;  // moves each byte at most once, on average
  buffer_.erase(0, sent_);
  sent_ = 0;
}

void frame_writer::frame(std::uint8_t type, std::uint16_t channel, std::string_view prefix, std::string_view payload) {
  char header[frame_header_size] = {static_cast<char>(type)};
  put_big_endian(header + 1, channel, 2);
  put_big_endian(header + 3, prefix.size() + payload.size(), 4);
  buffer_.append(header, sizeof header).append(prefix).append(payload).push_back(static_cast<char>(AMQP_FRAME_END));
}

decoding_pool::decoding_pool() { init_amqp_pool(&pool_, frame_size_bytes_min); }

decoding_pool::~decoding_pool() { empty_amqp_pool(&pool_); }

const void* decoding_pool::method(amqp_method_number_t id, std::string_view encoded) {
  recycle_amqp_pool(&pool_);
  void* decoded = nullptr;
  if (encoded.size() > properties_size_bytes_max) return nullptr;
  return amqp_decode_method(id, &pool_, as_amqp(encoded), &decoded) < 0 ? nullptr : decoded;
}

const amqp_basic_properties_t* decoding_pool::properties(std::string_view encoded) {
  recycle_amqp_pool(&pool_);
  void* decoded = nullptr;
  if (encoded.size() > properties_size_bytes_max ||
      amqp_decode_properties(AMQP_BASIC_CLASS, &pool_, as_amqp(encoded), &decoded) < 0)
    return nullptr;
  return static_cast<const amqp_basic_properties_t*>(decoded);
}

result<void> frame_reader::read(std::string_view bytes, std::vector<broker_method>& methods) {
  buffer_ += bytes;
  std::string_view rest = buffer_;
  while (rest.size() >= frame_header_size) {
    const auto type = static_cast<std::uint8_t>(rest[0]);
    const auto size = get_big_endian(rest.substr(3, 4));
    const bool content = type == AMQP_FRAME_HEADER || type == AMQP_FRAME_BODY;
    if (type != AMQP_FRAME_METHOD && type != AMQP_FRAME_HEARTBEAT && !content)
      return protocol_error("something other than AMQP 0-9-1; check the port and the key tls");
    if (size > received_frame_size_bytes_max) return protocol_error("a frame that is too large");
    if (rest.size() < size + frame_overhead) break;
    if (static_cast<std::uint8_t>(rest[frame_header_size + size]) != AMQP_FRAME_END)
      return protocol_error("a frame without its end marker");
    const auto payload = rest.substr(frame_header_size, size);
    if (type == AMQP_FRAME_METHOD) BV_TRY(read_method(payload, methods));
    if (content) BV_TRY(read_content(type, payload, methods));
    rest.remove_prefix(size + frame_overhead);
  }
  buffer_.erase(0, buffer_.size() - rest.size());
  return {};
}

result<void> frame_reader::read_method(std::string_view payload, std::vector<broker_method>& methods) {
  if (payload.size() < method_id_size) return protocol_error("an invalid method");
  const auto id = static_cast<amqp_method_number_t>(get_big_endian(payload.substr(0, method_id_size)));
  const void* const decoded = pool_.method(id, payload.substr(method_id_size));
  if (!decoded) return protocol_error("an invalid method");
  if (incomplete_ && id >> 16 != AMQP_CONNECTION_CLASS) return protocol_error("a method within a message");
  if (id == AMQP_BASIC_DELIVER_METHOD || id == AMQP_BASIC_RETURN_METHOD)
    incomplete_ = copy_method(id, decoded);
  else
    methods.push_back(copy_method(id, decoded));
  return {};
}

result<void> frame_reader::read_content(std::uint8_t type, std::string_view payload,
                                        std::vector<broker_method>& methods) {
  if (!incomplete_ || (type == AMQP_FRAME_BODY) != body_size_bytes_.has_value())
    return protocol_error("a part of a message out of order");
  if (type == AMQP_FRAME_HEADER) {
    if (payload.size() < content_header_size) return protocol_error("an invalid content header");
    body_size_bytes_ = get_big_endian(payload.substr(4, 8));
    incomplete_->properties = payload.substr(content_header_size);
  } else {
    incomplete_->body += payload;
  }
  if (*body_size_bytes_ > received_body_size_bytes_max || incomplete_->body.size() > *body_size_bytes_)
    return protocol_error("a message that is too large");
  if (incomplete_->body.size() < *body_size_bytes_) return {};
  methods.push_back(std::move(*incomplete_));
  incomplete_.reset();
  body_size_bytes_.reset();
  return {};
}

}  // namespace bv::amqp
