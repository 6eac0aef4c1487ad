#include "protocols/edge/spans/request_span.hpp"

#include <string>
#include <utility>

#include "actors/runtime/tracing/tracer.hpp"
#include "protocols/edge/rights/caller.hpp"
#include "protocols/schema/json/envelope.hpp"

namespace bv::edge {

request_span::request_span(runtime::tracer& tracer, std::string_view remote_traceparent, runtime::caller& from,
                           runtime::span_kind kind)
    : tracer_(&tracer) {
  auto started = tracer.start_request(remote_traceparent, kind);
  span_ = std::move(started.span);
  from.trace = std::move(started.traceparent);
  if (from.correlation.empty()) from.correlation = schema::trace_id_of(from.trace);
}

void request_span::describe_call(std::string_view system, std::string_view service, std::string_view method) const {
  auto* const span = get();
  if (!span) return;
  span->name.assign(service).append("/").append(method);
  span->set_text("rpc.system", system);
  span->set_text("rpc.service", service);
  span->set_text("rpc.method", method);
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
  span.set_text("messaging.destination.name", destination);
}

}  // namespace bv::edge
