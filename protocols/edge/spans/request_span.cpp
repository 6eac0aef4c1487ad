#include "protocols/edge/spans/request_span.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "base/schema/json/envelope.hpp"
#include "protocols/edge/rights/caller.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::edge {
namespace {

/// Clients that have only a trace ID send a span ID of zero, which W3C Trace Context forbids. Returns a valid traceparent
/// with that trace ID, or nothing if `text` needs no repair or has no trace ID.
std::optional<std::string> repair_traceparent(std::string_view text) {
  if (text.size() != traceparent_size || !text.starts_with("00-") || parse_traceparent(text)) return std::nullopt;
  const auto trace_id = parse_trace_id(schema::trace_id_of(text));
  if (!trace_id) return std::nullopt;
  return to_traceparent({*trace_id, 1, text.ends_with("00") ? std::uint8_t{0} : sampled_flag});
}

/// A later version starts with the fields of version 00, and only its sampled flag is known.
std::optional<std::string> downgrade_traceparent(std::string_view text) {
  const auto is_lowercase_hex = [](char digit) {
    return (digit >= '0' && digit <= '9') || (digit >= 'a' && digit <= 'f');
  };
  if (text.size() < traceparent_size || text.starts_with("00") || text.starts_with("ff")) return std::nullopt;
  if (!is_lowercase_hex(text[0]) || !is_lowercase_hex(text[1])) return std::nullopt;
  if (text.size() > traceparent_size && text[traceparent_size] != '-') return std::nullopt;
  auto context = parse_traceparent(std::string("00").append(text.substr(2, traceparent_size - 2)));
  if (!context) return std::nullopt;
  context->flags &= sampled_flag;
  return to_traceparent(*context);
}

}  // namespace

request_span::request_span(runtime::tracer& tracer, std::string_view remote_traceparent, runtime::caller& from,
                           runtime::span_kind kind)
    : tracer_(&tracer) {
  const auto downgraded = downgrade_traceparent(remote_traceparent);
  if (downgraded) remote_traceparent = *downgraded;
  const auto repaired = repair_traceparent(remote_traceparent);
  auto started = tracer.start_request(repaired ? *repaired : remote_traceparent, kind);
  span_ = std::move(started.span);
  if (span_ && repaired) span_->parent_id = 0;
  from.trace = std::move(started.traceparent);
  if (from.correlation.empty()) from.correlation = schema::trace_id_of(from.trace);
}

void request_span::describe_call(std::string_view system, std::string_view service, std::string_view method) const {
  auto* const span = get();
  if (!span) return;
  const bool is_unknown = service == "_OTHER";  // the conventions' value for a method that the server does not have
  span->name = is_unknown ? std::string(system) : std::string(service).append("/").append(method);
  span->set_text("rpc.system.name", system);
  span->set_text("rpc.method", is_unknown ? service : std::string_view(span->name));
}

void request_span::describe_message(std::string_view system, std::string_view destination) const {
  if (auto* const span = get()) describe_messaging(*span, system, "process", destination);
}

void request_span::set_caller(const caller& who) const {
  auto* const span = get();
  if (!span) return;
  span->set_text(runtime::span_key::tenant, who.tenant());
  if (who.is().shown != proof::nothing) span->set_text(runtime::span_key::user_id, who.principal());
}

void request_span::end(const error* cause) const {
  auto* const span = get();
  if (!span) return;
  if (cause) span->set_error(*cause);
  tracer_->finish(span_);
}

void describe_messaging(runtime::span& span, std::string_view system, std::string_view operation,
                        std::string_view destination) {
  span.name = operation;
  if (!destination.empty()) span.name.append(" ").append(destination);
  span.set_text("messaging.system", system);
  span.set_text("messaging.operation.name", operation);
  span.set_text("messaging.operation.type", operation);
  // MQTT topics contain IDs, so their spans have a topic filter.
  span.set_text(system == "mqtt" ? "messaging.destination.template" : "messaging.destination.name", destination);
}

}  // namespace bv::edge
