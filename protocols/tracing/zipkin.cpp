// Follows OpenTelemetry's "OpenTelemetry to Zipkin Transformation": times are microseconds, an internal span has no kind,
// and all attributes, including the resource's, become text tags.
#include "protocols/tracing/zipkin.hpp"

#include <algorithm>

#include "base/schema/json/json.hpp"

namespace bv::tracing {
namespace {

std::string_view zipkin_kind_of(runtime::span_kind kind) {
  switch (kind) {
    case runtime::span_kind::server: return "SERVER";
    case runtime::span_kind::client: return "CLIENT";
    case runtime::span_kind::producer: return "PRODUCER";
    case runtime::span_kind::consumer: return "CONSUMER";
    case runtime::span_kind::internal: break;
  }
  return {};
}

/// Adds a member to the object that `out` has open.
void append_zipkin_member(std::string& out, std::string_view key, std::string_view value) {
  if (out.back() != '{') out += ',';
  schema::append_json_string(out, key);
  schema::append_json_string(out += ':', value);
}

void append_zipkin_tags(std::string& out, const text_map& resource, const runtime::span& span) {
  out += R"(,"tags":{)";
  for (const auto& [key, value] : span.attributes) {
    if (const auto* const text = std::get_if<std::string>(&value))
      append_zipkin_member(out, key, *text);
    else if (const auto* const number = std::get_if<std::int64_t>(&value))
      append_zipkin_member(out, key, std::to_string(*number));
    else
      append_zipkin_member(out, key, std::get<bool>(value) ? "true" : "false");
  }
  for (const auto& [key, value] : resource)
    if (key != "service.name" && !span.find(key)) append_zipkin_member(out, key, value);
  if (span.failed) {
    append_zipkin_member(out, "otel.status_code", "ERROR");
    append_zipkin_member(out, "error", span.text(runtime::span_key::error_type));
  }
  out += '}';
}

void append_zipkin_span(std::string& out, const text_map& resource, const runtime::span& span) {
  constexpr std::int64_t ns_per_us = 1000;
  out += '{';
  append_zipkin_member(out, "traceId", to_hex(span.context.trace_id));
  append_zipkin_member(out, "id", span_id_text(span.context.span_id));
  if (span.parent_id != 0) append_zipkin_member(out, "parentId", span_id_text(span.parent_id));
  append_zipkin_member(out, "name", span.name);
  if (const auto kind = zipkin_kind_of(span.kind); !kind.empty()) append_zipkin_member(out, "kind", kind);
  out.append(R"(,"timestamp":)").append(std::to_string(span.start.ns / ns_per_us));
  // Zipkin reads a duration of 0 as a span that has not ended.
  out.append(R"(,"duration":)")
      .append(std::to_string(std::max<std::int64_t>((span.end - span.start).count() / ns_per_us, 1)));
  out += R"(,"localEndpoint":{)";
  append_zipkin_member(out, "serviceName", resource.at("service.name"));
  out += '}';
  append_zipkin_tags(out, resource, span);
  out += '}';
}

}  // namespace

std::string encode_zipkin(const text_map& resource, std::span<const runtime::finished_span> spans) {
  std::string out = "[";
  for (const auto& span : spans) {
    if (out.size() > 1) out += ',';
    append_zipkin_span(out, resource, *span);
  }
  out += ']';
  return out;
}

}  // namespace bv::tracing
