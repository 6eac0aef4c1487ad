#include "protocols/connector/inbound/record_format.hpp"

#include <algorithm>
#include <array>

#include "base/schema/json/json_values.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/http/core/message.hpp"

namespace bv::connector::inbound {
namespace {

using schema::json_node;

constexpr std::array<std::string_view, 8> envelope_members{"entity",  "command", "saga",    "signal",
                                                           "payload", "key",     "version", "correlation"};
/// Of the attributes of a CloudEvent in binary mode: Kafka's, HTTP's and the two of AMQP.
constexpr std::array<std::string_view, 4> attribute_prefixes{"ce_", "ce-", "cloudEvents_", "cloudEvents:"};

tl::unexpected<error> invalid_record(const char* code, std::string message, std::string_view field = {}) {
  return failure(error_kind::invalid, code, std::move(message), std::string(field));
}

/// The last header with the name `prefix` + `name`, in any case.
std::optional<std::string_view> find_header(const record& received, std::string_view name,
                                            std::string_view prefix = {}) {
  std::optional<std::string_view> found;
  for (const auto& [key, value] : received.headers) {
    const std::string_view whole = key;
    if (whole.size() == prefix.size() + name.size() && http::same_token(whole.substr(0, prefix.size()), prefix) &&
        http::same_token(whole.substr(prefix.size()), name))
      found = value;
  }
  return found;
}

/// Null also for a member that is null, and for a value that is not an object.
const json_node* member_of(const json_node* object, std::string_view name) {
  const auto* const member = object && object->of == json_node::type::object ? find_member(*object, name) : nullptr;
  return member && member->of != json_node::type::null ? member : nullptr;
}

tl::unexpected<error> wrong_member(std::string_view expected, const json_node& member) {
  auto problem = schema::wrong_type(expected, member);
  problem.context = member.key;
  return failure(std::move(problem));
}

/// Empty if it is absent.
result<std::string_view> text_member(const json_node* object, std::string_view name) {
  const auto* const member = member_of(object, name);
  if (member && member->of != json_node::type::text) return wrong_member("a string", *member);
  return member ? member->text : std::string_view();
}

/// `name` is TYPE/ID, or only the ID if the type is known.
result<std::string> entity_named(std::string_view name, std::string_view known_type) {
  const auto slash = name.find('/');
  if (name.empty() || (slash == std::string_view::npos && known_type.empty()))
    return invalid_record("missing_entity", known_type.empty() ? "the record must name its entity as TYPE/ID"
                                                               : "the record must have its entity's ID");
  const auto type = slash == std::string_view::npos ? known_type : name.substr(0, slash);
  const auto id = slash == std::string_view::npos ? name : name.substr(slash + 1);
  BV_ASSIGN(const auto entity, entity_key::make(entity_key::default_tenant, type, id));
  if (!known_type.empty() && type != known_type)
    return invalid_record("bad_address", "the entity must have the type " + std::string(known_type));
  return std::string(entity.type_and_id());
}

result<std::string> id_in_payload(const json_node* payload, const std::string& field) {
  const auto* const id = member_of(payload, field);
  if (!id) return invalid_record("missing_entity", "the payload must have the entity's ID in " + field, field);
  if (id->of == json_node::type::integer) return std::to_string(id->integer);
  if (id->of == json_node::type::natural) return std::to_string(id->natural);
  if (id->of != json_node::type::text) return wrong_member("a string or an integer", *id);
  return std::string(id->text);
}

/// For a payload whose command or signal the config or an event's type names. `name` may name the entity.
result<void> read_target(std::string_view name, const settings& connector, record_content& content) {
  if (!connector.command.empty()) content.command = connector.command;
  if (!connector.signal.empty()) {
    content.command = {};
    content.signal = connector.signal;
  }
  std::string id(name);
  if (!connector.id_field.empty()) {
    BV_ASSIGN(id, id_in_payload(content.payload, connector.id_field));
  }
  BV_ASSIGN(content.entity, entity_named(id, content.signal.empty() ? std::string_view(connector.type) : "saga"));
  return {};
}

/// The last part of a CloudEvent's type, before any version: "com.example.receive.v1" gives "receive".
std::string_view command_in_type(std::string_view type) {
  const auto dot = type.rfind('.');
  const auto last = type.substr(dot + 1);
  const bool is_version = dot != std::string_view::npos && last.size() > 1 && last.front() == 'v' &&
                          last.find_first_not_of("0123456789", 1) == std::string_view::npos;
  if (!is_version) return last;
  type = type.substr(0, dot);
  return type.substr(type.rfind('.') + 1);
}

/// `attribute` returns the text of one, or an empty text.
template <class Attribute>
result<void> read_cloudevent(const Attribute& attribute, const record& received, const settings& connector,
                             record_content& content) {
  if (attribute("specversion") != "1.0")
    return invalid_record("bad_cloudevent", "the specversion must be \"1.0\"", "specversion");
  for (const std::string_view name : {"id", "source", "type"})
    if (attribute(name).empty()) return invalid_record("bad_cloudevent", "a required attribute is missing", name);
  content.event_id.append(attribute("source")).append(1, '\0').append(attribute("id"));
  if (!find_header(received, "traceparent"))
    content.trace = remote_trace(attribute("traceparent"), attribute("tracestate"));
  if (content.correlation.empty()) content.correlation = attribute("correlationid");
  const auto subject = attribute("subject");
  content.command = command_in_type(attribute("type"));
  return read_target(subject.empty() ? std::string_view(received.key) : subject, connector, content);
}

result<void> check_envelope_members(const json_node& body) {
  if (body.of != json_node::type::object) return wrong_member("an object", body);
  for (const auto& member : schema::children_of(body)) {
    if (std::ranges::find(envelope_members, member.key) == envelope_members.end())
      return invalid_record("unknown_field",
                            "a record has entity and command, or saga and signal, and can have payload, key, version "
                            "and correlation",
                            member.key);
    if (find_member(body, member.key) != &member)
      return invalid_record("duplicate_field", "the field is given twice", member.key);
  }
  return {};
}

/// `command` is a name, with the fields in `payload`, or an object with one member as in the WebSocket API.
result<void> read_command(const json_node& command, record_content& content) {
  if (command.of == json_node::type::text) {
    content.command = command.text;
    return {};
  }
  if (command.of != json_node::type::object || command.children != 1)
    return wrong_member("a command's name, or an object with one command", command);
  if (content.payload) return invalid_record("conflicting_field", "the command already has its fields", "payload");
  content.payload = first_child(command);
  content.command = content.payload->key;
  return {};
}

result<void> read_envelope_options(const json_node& body, record_content& content) {
  if (member_of(&body, "key")) {
    BV_ASSIGN(content.idempotency_key, text_member(&body, "key"));
  }
  if (member_of(&body, "correlation")) {
    BV_ASSIGN(content.correlation, text_member(&body, "correlation"));
    BV_TRY(edge::check_correlation(content.correlation, "correlation"));
  }
  if (const auto* const version = member_of(&body, "version")) {
    if (version->of != json_node::type::integer || version->integer < 0)
      return wrong_member("an integer that is not negative", *version);
    content.expected_version = static_cast<std::uint64_t>(version->integer);
  }
  return {};
}

result<void> read_envelope(const json_node& body, const record& received, const settings& connector,
                           record_content& content) {
  BV_TRY(check_envelope_members(body));
  BV_TRY(read_envelope_options(body, content));
  content.payload = member_of(&body, "payload");
  BV_ASSIGN(content.signal, text_member(&body, "signal"));
  const bool is_signal = !content.signal.empty();
  const auto* const command = member_of(&body, "command");
  if (!command && !is_signal) return invalid_record("missing_field", "a record needs a command or a signal", "command");
  if (is_signal ? command || member_of(&body, "entity") : member_of(&body, "saga") != nullptr)
    return invalid_record("conflicting_field", "a record has either entity and command, or saga and signal");
  if (is_signal && !connector.type.empty())
    return invalid_record("conflicting_field", "this connector accepts only commands to " + connector.type, "signal");
  if (command) BV_TRY(read_command(*command, content));
  BV_ASSIGN(const auto name, text_member(&body, is_signal ? "saga" : "entity"));
  BV_ASSIGN(content.entity, entity_named(name.empty() ? std::string_view(received.key) : name,
                                         is_signal ? "saga" : std::string_view(connector.type)));
  return {};
}

result<void> read_body(const record& received, const json_node* body, const settings& connector,
                       record_content& content) {
  content.payload = body;
  for (const auto prefix : attribute_prefixes) {
    if (!find_header(received, "specversion", prefix)) continue;
    const auto attribute = [&](std::string_view name) { return find_header(received, name, prefix).value_or(""); };
    return read_cloudevent(attribute, received, connector, content);
  }
  // A Kafka tombstone must not become a command with default fields.
  if (!body) return invalid_record("empty_record", "the record has no body; send {} for a command without fields");
  if (member_of(body, "specversion")) {
    if (member_of(body, "data_base64"))
      return invalid_record("bad_cloudevent", "the event's data must be JSON", "data_base64");
    content.payload = member_of(body, "data");
    const auto attribute = [&](std::string_view name) { return text_member(body, name).value_or(""); };
    return read_cloudevent(attribute, received, connector, content);
  }
  if (connector.command.empty() && connector.signal.empty()) return read_envelope(*body, received, connector, content);
  return read_target(received.key, connector, content);
}

}  // namespace

result<record_content> read_content(const record& received, const json_node* body, const settings& connector) {
  record_content content;
  content.idempotency_key = find_header(received, "idempotency-key");
  content.trace = trace_in_headers(received);
  content.correlation =
      find_header(received, "correlation-id").value_or(find_header(received, "x-correlation-id").value_or(""));
  BV_TRY(read_body(received, body, connector, content));
  return content;
}

remote_trace trace_in_headers(const record& received) {
  remote_trace remote;
  for (const auto& [name, value] : received.headers) remote.add_header(name, value);
  return remote;
}

}  // namespace bv::connector::inbound
