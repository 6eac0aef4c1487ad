#include "protocols/mqtt/domain/packets/wire.hpp"

#include <algorithm>

#include "base/schema/validation.hpp"

namespace bv::mqtt {
namespace {

enum class wire_type : std::uint8_t { unknown, byte, two_bytes, four_bytes, variable, text, binary, text_pair };

wire_type type_of(property id) {
  switch (id) {
    case property::payload_format:
    case property::request_problem_information:
    case property::request_response_information: return wire_type::byte;
    case property::server_keep_alive:
    case property::receive_maximum:
    case property::topic_alias_maximum:
    case property::topic_alias: return wire_type::two_bytes;
    case property::message_expiry:
    case property::session_expiry:
    case property::will_delay:
    case property::maximum_packet_size: return wire_type::four_bytes;
    case property::subscription_id: return wire_type::variable;
    case property::content_type:
    case property::response_topic:
    case property::assigned_client_id:
    case property::authentication_method:
    case property::response_information:
    case property::server_reference:
    case property::reason_string: return wire_type::text;
    case property::correlation_data:
    case property::authentication_data: return wire_type::binary;
    case property::user_property: return wire_type::text_pair;
  }
  return wire_type::unknown;
}

}  // namespace

std::uint32_t wire_reader::variable_integer() {
  std::uint32_t value = 0;
  for (unsigned shift = 0; shift < 28; shift += 7) {
    const unsigned part = byte();
    value |= (part & 0x7FU) << shift;
    if ((part & 0x80U) == 0) return value;
  }
  fail();
  return 0;
}

std::string_view wire_reader::text() {
  const auto data = binary();
  const auto is_ascii = [](char c) { return static_cast<signed char>(c) > 0; };
  if (std::ranges::all_of(data, is_ascii) || (data.find('\0') == data.npos && schema::is_utf8(data))) return data;
  return fail();
}

bool read_property(wire_reader& from, property_value& into) {
  const auto before = from.rest();
  into = {static_cast<property>(from.byte())};
  switch (type_of(into.id)) {
    case wire_type::unknown: return false;
    case wire_type::byte: into.number = from.byte(); break;
    case wire_type::two_bytes: into.number = from.two_bytes(); break;
    case wire_type::four_bytes: into.number = from.four_bytes(); break;
    case wire_type::variable: into.number = from.variable_integer(); break;
    case wire_type::text: into.data = from.text(); break;
    case wire_type::binary: into.data = from.binary(); break;
    case wire_type::text_pair:
      into.data = from.text();
      into.user_value = from.text();
      break;
  }
  into.encoded = before.substr(0, before.size() - from.rest().size());
  return from.ok();
}

bytes_view find_property(bytes_view properties, property id) {
  wire_reader from(properties);
  for (property_value value; read_property(from, value);)
    if (value.id == id) return value.data;
  return {};
}

std::string_view find_user_property(bytes_view properties, std::string_view name) {
  wire_reader from(properties);
  for (property_value value; read_property(from, value);)
    if (value.id == property::user_property && value.data == name) return value.user_value;
  return {};
}

void append_variable_integer(bytes& to, std::size_t value) {
  for (; value > 0x7F; value >>= 7U) to += static_cast<char>(value | 0x80U);
  to += static_cast<char>(value);
}

void append_property(bytes& to, property id, std::uint32_t number) {
  to += static_cast<char>(id);
  const auto type = type_of(id);
  if (type == wire_type::variable) return append_variable_integer(to, number);
  if (type == wire_type::four_bytes) append_two_bytes(to, number >> 16U);
  if (type != wire_type::byte) to += static_cast<char>(number >> 8U);
  to += static_cast<char>(number);
}

void append_property(bytes& to, property id, bytes_view data) {
  to += static_cast<char>(id);
  append_binary(to, data);
}

void append_user_property(bytes& to, std::string_view name, std::string_view value) {
  append_property(to, property::user_property, name);
  append_binary(to, value);
}

}  // namespace bv::mqtt
