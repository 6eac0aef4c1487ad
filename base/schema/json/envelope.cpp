// https://www.w3.org/TR/trace-context/#traceparent-header for the trace id.
#include "base/schema/json/envelope.hpp"

#include <algorithm>
#include <array>

#include "base/schema/json/text_writer.hpp"
#include "base/signature.hpp"

namespace bv::schema {
namespace {

void append_member(std::string& out, std::string_view name, std::string_view text) {
  out.append(out.back() == '{' ? "\"" : ",\"").append(name).append("\":");
  append_json_string(out, text);
}

/// It uses a table, because the processor cannot predict whether a random digit is a letter.
bool is_lowercase_hex(std::string_view text) {
  static constexpr auto is_digit = [] {
    std::array<bool, 256> table{};
    for (const unsigned char c : std::string_view("0123456789abcdef")) table[c] = true;
    return table;
  }();
  return std::ranges::all_of(text, [](unsigned char c) { return is_digit[c]; });
}

}  // namespace

std::string event_id(std::uint16_t shard, std::uint64_t offset, std::uint64_t epoch) {
  std::string id;
  text_writer writer(id);
  (writer.number(shard) << '-').number(offset);
  if (epoch != 0) (writer << '-').number(epoch);
  writer.flush();
  return id;
}

std::string_view trace_id_of(std::string_view traceparent) {
  // version "00", trace id of 32 hex digits, parent id of 16, flags of 2
  constexpr std::size_t size = 55;
  if (traceparent.size() < size || traceparent[2] != '-' || traceparent[35] != '-' || traceparent[52] != '-') return {};
  const auto id = traceparent.substr(3, 32);
  if (!is_lowercase_hex(id) || id.find_first_not_of('0') == id.npos) return {};
  return id;
}

event_cause cause_of(const aggregate_contract& contract, std::string_view principal) {
  if (!contract.owned()) return {};
  const auto by = signature::of(principal);
  return {by.actor, by.actor == by.principal ? std::string_view() : by.principal};
}

result<std::string> event_json(const aggregate_contract& contract, const event_facts& about, bytes_view message,
                               instants how) {
  const auto* type = contract.find_event(about.ordinal);
  if (!type)
    return failure(error_kind::internal, "event_unknown",
                   contract.name() + " has no event " + std::to_string(about.ordinal) + " in this version");
  std::string out = "{";
  out.reserve(512 + message.size());
  append_member(out, "eventId", event_id(about.shard, about.offset, about.epoch));
  append_member(out, "eventType", type->type);
  append_member(out, "occurredAt", instant_text(about.at, how));
  append_member(out, "producer", about.producer);
  append_member(out, "traceId", trace_id_of(about.trace));
  append_member(out, "correlationId", about.correlation);
  out.append(",\"schemaVersion\":").append(std::to_string(type->version));
  append_member(out, "tenantId", about.entity.tenant());
  append_member(out, "partitionKey", about.entity.type_and_id());
  const auto by = cause_of(contract, about.principal);
  if (!by.actor.empty()) append_member(out, "actor", by.actor);
  if (!by.on_behalf_of.empty()) append_member(out, "onBehalfOf", by.on_behalf_of);
  out.append(",\"payload\":");
  BV_TRY(append_member_json(out, contract.event_root(), about.ordinal, message, how));
  out.push_back('}');
  return out;
}

std::string receipt_json(const aggregate_contract& contract, const entity_key& entity, std::uint64_t version,
                         std::span<const std::uint16_t> events, const made_ids& made, std::string_view location) {
  constexpr std::size_t usual_size_bytes = 255;
  std::string out = "{";
  out.reserve(usual_size_bytes);
  append_member(out, "type", entity.type());
  append_member(out, "id", entity.id());
  out.append(",\"version\":").append(std::to_string(version)).append(",\"events\":[");
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (i > 0) out.push_back(',');
    const auto* type = contract.find_event(events[i]);
    append_json_string(out, type ? std::string_view(type->type) : std::string_view("unknown"));
  }
  out.push_back(']');
  for (const auto& [name, text] : made) append_member(out, name, text);
  if (!location.empty()) append_member(out, "location", location);
  out.push_back('}');
  return out;
}

}  // namespace bv::schema
