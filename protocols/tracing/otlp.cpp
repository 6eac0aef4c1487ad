// The field numbers are those of opentelemetry-proto: trace/v1/trace.proto, common/v1/common.proto,
// resource/v1/resource.proto and collector/trace/v1/trace_service.proto.
#include "protocols/tracing/otlp.hpp"

#include "protocols/grpc/protobuf/wire.hpp"

namespace bv::tracing {
namespace {

using grpc::put_message;
using grpc::put_sized;
using grpc::wire_type;

namespace request_field {
constexpr std::uint32_t resource_spans = 1;
}
namespace resource_spans_field {
constexpr std::uint32_t resource = 1, scope_spans = 2;
}
namespace resource_field {
constexpr std::uint32_t attributes = 1;
}
namespace scope_spans_field {
constexpr std::uint32_t scope = 1, spans = 2;
}
namespace scope_field {
constexpr std::uint32_t name = 1;
}
namespace span_field {
constexpr std::uint32_t trace_id = 1, span_id = 2, trace_state = 3, parent_span_id = 4, name = 5, kind = 6,
                        start_time = 7, end_time = 8, attributes = 9, status = 15;
}
namespace status_field {
constexpr std::uint32_t code = 3;
}
namespace key_value_field {
constexpr std::uint32_t key = 1, value = 2;
}
namespace any_value_field {
constexpr std::uint32_t string_value = 1, bool_value = 2, int_value = 3;
}
namespace response_field {
constexpr std::uint32_t partial_success = 1;
}
namespace partial_success_field {
constexpr std::uint32_t rejected_spans = 1, error_message = 2;
}
constexpr std::uint64_t otlp_status_error = 2;

/// Also writes 0, which a member of a `oneof` needs.
void put_scalar(std::string& out, std::uint32_t field, wire_type type, std::uint64_t bits) {
  grpc::put_tag(out, field, type);
  grpc::put_bits(out, type, bits);
}

/// IDs are bytes in the order of their hexadecimal text.
void put_trace_or_span_id(std::string& out, std::uint32_t field, std::initializer_list<std::uint64_t> words) {
  put_message(out, field, [&] {
    for (const auto word : words)
      for (int shift = 56; shift >= 0; shift -= 8) out += static_cast<char>(word >> shift);
  });
}

void put_otlp_attribute(std::string& out, std::uint32_t field, const runtime::span_attribute& attribute) {
  put_message(out, field, [&] {
    put_sized(out, key_value_field::key, attribute.key);
    put_message(out, key_value_field::value, [&] {
      if (const auto* const text = std::get_if<std::string>(&attribute.value))
        put_sized(out, any_value_field::string_value, *text);
      else if (const auto* const number = std::get_if<std::int64_t>(&attribute.value))
        put_scalar(out, any_value_field::int_value, wire_type::varint, static_cast<std::uint64_t>(*number));
      else
        put_scalar(out, any_value_field::bool_value, wire_type::varint, std::get<bool>(attribute.value) ? 1 : 0);
    });
  });
}

void put_otlp_span(std::string& out, const runtime::span& span) {
  put_trace_or_span_id(out, span_field::trace_id, {span.context.trace_id.high, span.context.trace_id.low});
  put_trace_or_span_id(out, span_field::span_id, {span.context.span_id});
  if (!span.tracestate.empty()) put_sized(out, span_field::trace_state, span.tracestate);
  if (span.parent_id != 0) put_trace_or_span_id(out, span_field::parent_span_id, {span.parent_id});
  put_sized(out, span_field::name, span.name);
  grpc::put_number(out, span_field::kind, static_cast<std::uint64_t>(span.kind));
  put_scalar(out, span_field::start_time, wire_type::fixed64, static_cast<std::uint64_t>(span.start.ns));
  put_scalar(out, span_field::end_time, wire_type::fixed64, static_cast<std::uint64_t>(span.end.ns));
  for (const auto& attribute : span.attributes) put_otlp_attribute(out, span_field::attributes, attribute);
  if (span.failed)
    put_message(out, span_field::status, [&] { grpc::put_number(out, status_field::code, otlp_status_error); });
}

}  // namespace

std::string encode_otlp(const text_map& resource, std::span<const runtime::finished_span> spans) {
  constexpr std::size_t usual_span_size_bytes = 320;
  std::string out;
  out.reserve((spans.size() + 1) * usual_span_size_bytes);
  put_message(out, request_field::resource_spans, [&] {
    put_message(out, resource_spans_field::resource, [&] {
      for (const auto& [key, value] : resource) put_otlp_attribute(out, resource_field::attributes, {key, value});
    });
    put_message(out, resource_spans_field::scope_spans, [&] {
      put_message(out, scope_spans_field::scope, [&] { put_sized(out, scope_field::name, "bitvelocity"); });
      for (const auto& span : spans) put_message(out, scope_spans_field::spans, [&] { put_otlp_span(out, *span); });
    });
  });
  return out;
}

otlp_rejection decode_otlp_response(std::string_view body) {
  const auto response = grpc::entries::of(body);
  if (!response) return {};
  const auto partial = grpc::entries::of(response->text(response_field::partial_success).value_or(""));
  if (!partial) return {};
  return {partial->number(partial_success_field::rejected_spans).value_or(0),
          std::string(partial->text(partial_success_field::error_message).value_or(""))};
}

}  // namespace bv::tracing
