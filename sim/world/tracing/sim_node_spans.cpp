// The part of a simulated node that stands in for the protocols' request spans and for the exporter.
#include <algorithm>
#include <limits>
#include <utility>
#include <variant>

#include "runtime/tracing/tracer.hpp"
#include "sim/world/sim_node_process.hpp"

namespace bv::sim {
namespace {

observed_span observe_span(const runtime::span& ended, duration clock_ahead) {
  namespace key = runtime::span_key;
  observed_span seen{to_hex(ended.context.trace_id), ended.context.span_id, ended.parent_id, ended.name,
                     ended.start - clock_ahead};
  if (ended.text(key::entity_type) == sagas::saga_type_name) seen.saga = ended.text(key::entity_id);
  if (const auto* iteration = ended.find(key::saga_iteration))
    seen.iteration = std::get<std::int64_t>(iteration->value);
  seen.is_step = ended.find(key::saga_step_index) != nullptr;
  return seen;
}

}  // namespace

/// The queue drops nothing: the plan's `steps_max` bounds it.
std::shared_ptr<runtime::tracer> sim_node::make_tracer(std::uint64_t seed) const {
  const auto percent = around_.what.trace_percent;
  if (percent == 0) return nullptr;
  return std::make_shared<runtime::tracer>(
      clock_, runtime::tracer_options{.enabled = true,
                                      .sampling = {.ratio = percent / 100.0},
                                      .queued_spans_max = std::numeric_limits<std::size_t>::max(),
                                      .recent_spans_max = 0,
                                      .seed = runtime::derive_seed(seed, "tracer")});
}

void sim_node::trace_request(runtime::command_request& request, runtime::receipt_handler& answer) {
  if (around_.what.trace_percent == 0) return;
  auto& tracing = process_->actors->tracing();
  auto entered = tracing.start_request(request.from.trace);
  request.from.trace = std::move(entered.traceparent);
  if (!entered.span) return;
  entered.span->name = "request";
  // The node calls `answer` only while the process of this tracer runs.
  answer = [&tracing, started = entered.span, next = std::move(answer)](result<runtime::receipt> outcome) {
    tracing.finish(started);
    next(std::move(outcome));
  };
}

void sim_node::collect_spans(bool process_ends) {
  if (!process_ || around_.what.trace_percent == 0) return;
  const auto now = around_.time.now();
  // The clock may have been set or have drifted since. Spans get their earliest possible time and elections their latest.
  const auto ahead = clock_.offsets();
  for (const auto& ended : process_->actors->tracing().take(std::numeric_limits<std::size_t>::max()))
    traced_.spans.push_back(observe_span(*ended, ahead.max));
  auto& last = traced_.last_interruption;
  if (process_ends) last = std::max(last, now);
  for (const auto& entry : process_->actors->flight().since({}))
    if (entry.kind == runtime::flight_kind::election) last = std::max(last, entry.began - ahead.min);
}

const observed_traces& sim_node::traces() {
  collect_spans(false);
  return traced_;
}

}  // namespace bv::sim
