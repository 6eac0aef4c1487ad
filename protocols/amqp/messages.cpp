#include "protocols/amqp/messages.hpp"

#include <charconv>
#include <optional>
#include <span>
#include <utility>

#include "base/assert.hpp"

namespace bv::amqp {
namespace {

/// The positions of a record's unnamed headers.
constexpr std::size_t kept_properties = 0, kept_exchange = 1, kept_body = 2;

std::span<const amqp_table_entry_t> header_entries(const amqp_basic_properties_t& properties) {
  if ((properties._flags & AMQP_BASIC_HEADERS_FLAG) == 0) return {};
  return {properties.headers.entries, static_cast<std::size_t>(properties.headers.num_entries)};
}

/// Texts, and numbers in decimal: an idempotency key is often a number.
std::optional<std::string> header_text(const amqp_field_value_t& field) {
  const auto decimal = [](auto number) {
    char digits[32];
    return std::string(digits, std::to_chars(digits, digits + sizeof digits, number).ptr);
  };
  switch (field.kind) {
    case AMQP_FIELD_KIND_UTF8:
    case AMQP_FIELD_KIND_BYTES: return std::string(as_view(field.value.bytes));
    case AMQP_FIELD_KIND_I8: return decimal(field.value.i8);
    case AMQP_FIELD_KIND_U8: return decimal(field.value.u8);
    case AMQP_FIELD_KIND_I16: return decimal(field.value.i16);
    case AMQP_FIELD_KIND_U16: return decimal(field.value.u16);
    case AMQP_FIELD_KIND_I32: return decimal(field.value.i32);
    case AMQP_FIELD_KIND_U32: return decimal(field.value.u32);
    case AMQP_FIELD_KIND_I64: return decimal(field.value.i64);
    case AMQP_FIELD_KIND_U64:
    case AMQP_FIELD_KIND_TIMESTAMP: return decimal(field.value.u64);
    case AMQP_FIELD_KIND_F32: return decimal(field.value.f32);
    case AMQP_FIELD_KIND_F64: return decimal(field.value.f64);
    default: return std::nullopt;
  }
}

/// `CC` and `BCC` would route a dead letter to further queues. The others are replaced.
bool is_kept_in_dead_letter(std::string_view header) {
  return header != "CC" && header != "BCC" && header != "x-delivery-count" && !header.starts_with("bv-error-") &&
         !header.starts_with("bv-source-");
}

}  // namespace

event_encoder::event_encoder(const sink_settings& sink)
    : sink_(sink),
      routing_key_(routing_key_template::parse(sink.routing_key).value()),
      headers_(sink.common, "cloudEvents_") {}

result<void> event_encoder::publish(const connector::message& event, frame_writer& output) {
  if (event.body.size() > sink_.message_size_bytes_max)
    return failure(error_kind::too_large, "amqp_message_too_large",
                   "the message has " + std::to_string(event.body.size()) + " bytes, more than max_message_bytes");
  routing_key_.render(event, key_);
  table_.clear();
  for (const auto& [name, value] : headers_.headers_of(event)) table_.text(name, value);
  amqp_basic_properties_t properties{
      ._flags = AMQP_BASIC_CONTENT_TYPE_FLAG | AMQP_BASIC_HEADERS_FLAG | AMQP_BASIC_DELIVERY_MODE_FLAG |
                AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_TIMESTAMP_FLAG | AMQP_BASIC_TYPE_FLAG,
      .content_type = as_amqp(connector::content_type(sink_.common.envelope)),
      .headers = table_.view(),
      .delivery_mode = AMQP_DELIVERY_PERSISTENT,
      .correlation_id = as_amqp(event.correlation_id),
      .message_id = as_amqp(event.id),
      .timestamp = static_cast<std::uint64_t>(duration{event.time.ns} / std::chrono::seconds{1}),
      .type = as_amqp(event.type)};
  if (!event.correlation_id.empty() && event.correlation_id.size() <= short_string_size_bytes_max)
    properties._flags |= AMQP_BASIC_CORRELATION_ID_FLAG;
  if (output.publish(sink_.exchange, key_, sink_.unroutable != unroutable_policy::discard, properties, event.body))
    return {};
  return failure(error_kind::too_large, "amqp_message_too_large",
                 "the routing key or the event's type has more than 255 bytes, or the headers do not fit in a frame");
}

connector::inbound::record record_codec::to_record(connector::inbound::partition_id partition, broker_method delivery) {
  connector::inbound::record made{.at = {partition, static_cast<std::int64_t>(delivery.tag)},
                                  .key = std::move(delivery.routing_key),
                                  .body = std::move(delivery.body),
                                  .headers = {{"", delivery.properties}, {"", std::move(delivery.exchange)}}};
  const auto* const properties = pool_.properties(delivery.properties);
  if (!properties) {
    made.headers.emplace_back("", std::exchange(made.body, "not JSON"));
    return made;
  }
  if ((properties->_flags & AMQP_BASIC_MESSAGE_ID_FLAG) != 0) made.source_id = as_view(properties->message_id);
  if ((properties->_flags & AMQP_BASIC_CORRELATION_ID_FLAG) != 0)
    made.headers.emplace_back("correlation-id", as_view(properties->correlation_id));
  for (const auto& [name, field] : header_entries(*properties))
    if (auto text = header_text(field)) made.headers.emplace_back(as_view(name), std::move(*text));
  return made;
}

void record_codec::publish(const connector::inbound::dead_letter& letter, frame_writer& output) {
  const auto& original = letter.original;
  const auto* const decoded = pool_.properties(original.headers[kept_properties].second);
  const auto reason = connector::inbound::reason_headers(
      decoded ? letter.reason
              : error{error_kind::invalid, "amqp_properties_invalid",
                      "the message's properties and headers are invalid or larger than 32 KiB"});
  const auto& body = decoded ? original.body : original.headers[kept_body].second;

  field_table headers;
  for (const auto& [name, value] : reason) headers.text(name, value);
  headers.text("bv-source-queue", source_.queue).text("bv-source-exchange", original.headers[kept_exchange].second);

  auto properties = decoded ? *decoded : amqp_basic_properties_t{};
  for (const auto& entry : header_entries(properties))
    if (is_kept_in_dead_letter(as_view(entry.key))) headers.add(entry);
  // The broker rejects another user's ID, and a dead letter must not expire.
  properties._flags &= ~static_cast<amqp_flags_t>(AMQP_BASIC_USER_ID_FLAG | AMQP_BASIC_EXPIRATION_FLAG);
  properties._flags |= AMQP_BASIC_HEADERS_FLAG | AMQP_BASIC_DELIVERY_MODE_FLAG;
  properties.delivery_mode = AMQP_DELIVERY_PERSISTENT;
  properties.headers = headers.view();
  if (output.publish(exchange_, original.key, true, properties, body)) return;

  // The broker's frames are too small for all headers.
  headers.clear();
  headers.text(reason.front().first, reason.front().second);
  properties.headers = headers.view();
  const bool published = output.publish(exchange_, original.key, true, properties, body);
  BV_ASSERT(published, "short strings and an error code fit into the smallest frame");
}

}  // namespace bv::amqp
