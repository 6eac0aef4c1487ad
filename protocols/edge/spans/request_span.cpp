#include "protocols/edge/spans/request_span.hpp"

#include <string>
#include <utility>

#include "base/schema/json/envelope.hpp"
#include "protocols/edge/rights/caller.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::edge {

request_span::request_span(runtime::tracer& tracer, const remote_trace& remote, runtime::caller& from,
                           runtime::span_kind kind)
    : tracer_(&tracer) {
  const auto parent = remote.parent();
  const auto downgraded = parent && !remote.traceparent().starts_with("00") ? to_traceparent(*parent) : std::string();
  auto started = tracer.start_request(downgraded.empty() ? remote.traceparent() : downgraded, kind);
  span_ = std::move(started.span);
  const bool has_state = parent && !remote.tracestate().empty() && tracer.keeps_tracestate();
  const auto tracestate = has_state ? normalize_tracestate(remote.tracestate()) : std::string();
  if (span_) span_->tracestate = tracestate;
  from.trace = make_trace(std::move(started.traceparent), tracestate);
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
