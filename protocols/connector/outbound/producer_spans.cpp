#include "protocols/connector/outbound/producer_spans.hpp"

#include <utility>

#include "protocols/edge/spans/request_span.hpp"

namespace bv::connector {

producer_spans::producer_spans(runtime::tracer* tracer, std::string system, std::string destination)
    : tracer_(tracer), system_(std::move(system)), destination_(std::move(destination)) {}

void producer_spans::start(std::span<const message*> batch) {
  if (!tracer_ || !tracer_->options().enabled) return;
  for (auto& event : batch) {
    const auto span = tracer_->start_child(event->traceparent, {}, runtime::span_kind::producer);
    if (!span) continue;
    span->tracestate = event->tracestate;
    edge::describe_messaging(*span, system_, "send", destination_);
    span->set_text("messaging.message.id", event->id);
    span->set_text("bv.event.type", event->type);
    span->set_text(runtime::span_key::tenant, event->tenant);
    span->set_text(runtime::span_key::entity_type, event->entity_type);
    span->set_text(runtime::span_key::entity_id, event->key.substr(event->key.find('/') + 1));
    auto started = std::make_unique<attempt>(attempt{*event, event, span->traceparent(), span});
    started->copy.traceparent = started->traceparent;
    event = &started->copy;
    attempts_.emplace(event, std::move(started));
  }
}

const message* producer_spans::finish(const message* sent, verdict result) {
  const auto entry = attempts_.extract(sent);
  if (!entry) return sent;
  const auto& ended = *entry.mapped();
  // Not the outcome's reason, which is a broker's text.
  if (result != verdict::delivered) ended.span->fail(result == verdict::retry ? "delivery_failed" : "event_rejected");
  tracer_->finish(ended.span);
  return ended.original;
}

void producer_spans::abandon() {
  for (const auto& entry : std::exchange(attempts_, {})) {
    entry.second->span->fail("delivery_unconfirmed");
    tracer_->finish(entry.second->span);
  }
}

}  // namespace bv::connector
