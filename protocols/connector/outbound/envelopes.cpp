// https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md
#include "protocols/connector/outbound/envelopes.hpp"

#include "protocols/schema/json/envelope.hpp"

namespace bv::connector {
namespace {

constexpr auto instant_format = schema::instants::milliseconds;

result<void> write_payload(std::string& out, const outgoing_event& event) {
  return schema::append_member_json(out, event.contract.event_root(), event.logged.ordinal, event.payload,
                                    instant_format);
}

/// The envelope of /api/events. It also has the entity's version, by which a consumer can detect duplicates.
result<void> write_own_envelope(std::string& out, const outgoing_event& event, std::string_view producer) {
  const auto& logged = event.logged;
  const schema::event_facts facts{logged.shard.value, logged.offset.value, logged.entity,      logged.ordinal,
                                  logged.at,          logged.trace,        logged.correlation, producer,
                                  logged.principal,   logged.epoch};
  BV_ASSIGN(auto envelope, schema::event_json(event.contract, facts, event.payload, instant_format));
  envelope.pop_back();
  out.append(envelope).append(R"(,"version":)").append(std::to_string(logged.version)).push_back('}');
  return {};
}

result<void> write_cloud_event(std::string& out, const outgoing_event& event, std::string_view source) {
  const auto add = [&](std::string_view name, std::string_view text) {
    if (!text.empty()) schema::append_json_string(out += name, text);
  };
  const auto& logged = event.logged;
  add(R"({"specversion":"1.0","id":)", event.id);
  add(R"(,"source":)", source);
  add(R"(,"type":)", event.type);
  add(R"(,"subject":)", logged.entity.type_and_id());
  add(R"(,"time":)", schema::instant_text(logged.at, instant_format));
  add(R"(,"tenantid":)", logged.entity.tenant());
  add(R"(,"partitionkey":)", logged.entity.type_and_id());
  // A string, because the integers of CloudEvents have 32 bits.
  add(R"(,"entityversion":)", std::to_string(logged.version));
  add(R"(,"traceparent":)", logged.trace);
  add(R"(,"correlationid":)", logged.correlation);
  out += R"(,"datacontenttype":"application/json","data":)";
  BV_TRY(write_payload(out, event));
  out += '}';
  return {};
}

}  // namespace

body_writer envelope_writer(const outgoing_settings& settings, std::string node_name) {
  if (settings.envelope == envelope_format::cloudevents_binary) return write_payload;
  const bool own = settings.envelope == envelope_format::bitvelocity;
  return [write = own ? write_own_envelope : write_cloud_event, origin = own ? std::move(node_name) : settings.source](
             std::string& out, const outgoing_event& event) { return write(out, event, origin); };
}

}  // namespace bv::connector
