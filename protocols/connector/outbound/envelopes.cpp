// Rendering is most of a connector's work, so envelopes are appended piece by piece. Event IDs, entity keys and trace
// IDs have no character that JSON escapes.
//
// CloudEvents: https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md
#include "protocols/connector/outbound/envelopes.hpp"

#include "base/schema/json/envelope.hpp"
#include "base/schema/json/text_writer.hpp"
#include "base/trace_context.hpp"

namespace bv::connector {
namespace {

using schema::text_writer;

constexpr auto instant_format = schema::instants::milliseconds;

result<void> write_payload(std::string& out, const outgoing_event& event) {
  return schema::append_member_json(out, event.contract.event_root(), event.logged.ordinal, event.payload,
                                    instant_format);
}

/// Formats times as instant_text() does. Consecutive events mostly share their second, so its text is kept.
class time_formatter {
 public:
  /// Valid until the next call.
  std::string_view text_of(timestamp time) {
    constexpr std::int64_t ns_per_ms = 1'000'000, ms_per_second = 1000;
    constexpr std::size_t fraction_start = 20;  // 2026-11-21T08:00:00.250Z
    const auto ms = time.ns / ns_per_ms;
    if (text_.empty() || ms / ms_per_second != second_) {
      second_ = ms / ms_per_second;
      text_ = schema::instant_text(time, instant_format);
    }
    text_[fraction_start] = static_cast<char>('0' + ms / 100 % 10);
    text_[fraction_start + 1] = static_cast<char>('0' + ms / 10 % 10);
    text_[fraction_start + 2] = static_cast<char>('0' + ms % 10);
    return text_;
  }

 private:
  std::int64_t second_ = 0;
  std::string text_;
};

std::string json_string_of(std::string_view text) {
  std::string json;
  schema::append_json_string(json, text);
  return json;
}

void append_if_present(text_writer& out, std::string_view name, std::string_view text) {
  if (!text.empty()) schema::append_json_string(out << name, text);
}

/// What schema::event_json() returns, and the entity's version, by which a consumer can detect duplicates.
struct own_envelope_writer {
  std::string producer_json;
  time_formatter times = {};

  result<void> operator()(std::string& body, const outgoing_event& event) {
    const auto& logged = event.logged;
    text_writer out(body);
    schema::append_json_string(out << R"({"eventId":")" << event.id << R"(","eventType":)", event.type);
    out << R"(,"occurredAt":")" << times.text_of(logged.at) << R"(","producer":)" << producer_json;
    out << R"(,"traceId":")" << schema::trace_id_of(logged.trace);
    schema::append_json_string(out << R"(","correlationId":)", logged.correlation);
    (out << R"(,"schemaVersion":)").number(event.contract.events()[logged.ordinal].version);
    out << R"(,"tenantId":")" << logged.tenant;
    out << R"(","partitionKey":")" << logged.type_and_id() << '"';
    const auto cause = schema::cause_of(event.contract, logged.principal);
    append_if_present(out, R"(,"actor":)", cause.actor);
    append_if_present(out, R"(,"onBehalfOf":)", cause.on_behalf_of);
    BV_TRY(write_payload((out << R"(,"payload":)").flush(), event));
    (out << R"(,"version":)").number(logged.version).flush() += '}';
    return {};
  }
};

struct cloud_event_writer {
  std::string source_json;
  time_formatter times = {};

  result<void> operator()(std::string& body, const outgoing_event& event) {
    const auto& logged = event.logged;
    const auto key = logged.type_and_id();
    text_writer out(body);
    out << R"({"specversion":"1.0","id":")" << event.id << R"(","source":)" << source_json;
    schema::append_json_string(out << R"(,"type":)", event.type);
    out << R"(,"subject":")" << key << R"(","time":")" << times.text_of(logged.at);
    out << R"(","tenantid":")" << logged.tenant << R"(","partitionkey":")" << key;
    // A string, because the integers of CloudEvents have 32 bits.
    (out << R"(","entityversion":")").number(logged.version) << '"';
    append_if_present(out, R"(,"traceparent":)", traceparent_in(logged.trace));
    append_if_present(out, R"(,"tracestate":)", tracestate_in(logged.trace));
    append_if_present(out, R"(,"correlationid":)", logged.correlation);
    BV_TRY(write_payload((out << R"(,"datacontenttype":"application/json","data":)").flush(), event));
    body += '}';
    return {};
  }
};

}  // namespace

body_writer envelope_writer(const outgoing_settings& settings, std::string_view node_name) {
  if (settings.envelope == envelope_format::cloudevents_binary) return write_payload;
  if (settings.envelope == envelope_format::cloudevents) return cloud_event_writer{json_string_of(settings.source)};
  return own_envelope_writer{json_string_of(node_name)};
}

}  // namespace bv::connector
