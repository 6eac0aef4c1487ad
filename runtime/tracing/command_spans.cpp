#include "runtime/tracing/command_spans.hpp"

#include <utility>

#include "base/signature.hpp"
#include "runtime/entities/entity.hpp"

namespace bv::runtime {
namespace {

/// Forwarding and executing each derive an ID from their parent's. `levels` is 2 for a command that was not forwarded,
/// so that its span has the same ID on either path.
open_span start_command_span(tracer& tracing, const command_request& request, int levels, std::string name,
                             span_kind kind) {
  const auto& trace = request.from.effective_trace();
  if (request.command_id.empty()) return tracing.start_child(trace, std::move(name), kind);
  const auto parent = parse_traceparent(traceparent_in(trace));
  if (!parent) return nullptr;
  const auto key = request.entity.text() + " " + request.command_id;
  auto context = *parent;
  for (int level = 0; level < levels; ++level) context = derived_context(context, key);
  auto started = tracing.start_as(context, parent->span_id, std::move(name), kind);
  started->tracestate = tracestate_in(trace);
  return started;
}

void finish_with_answer(tracer& tracing, open_span started, receipt_handler& answer, histogram* latency_us = nullptr) {
  answer = [&tracing, latency_us, started = std::move(started), next = std::move(answer)](result<receipt> outcome) {
    if (!outcome) {
      started->set_error(outcome.error());
    } else {
      started->set_number("bv.entity.version", static_cast<std::int64_t>(outcome->version));
      if (outcome->repeated) started->set_flag("bv.command.repeated", true);
    }
    tracing.finish(started);
    if (latency_us) {
      const auto took = std::chrono::duration_cast<std::chrono::microseconds>(started->end - started->start);
      latency_us->set_exemplar(static_cast<std::uint64_t>(took.count()), started->traceparent(), started->end);
    }
    next(std::move(outcome));
  };
}

}  // namespace

void trace_forwarding(tracer& tracing, command_request& request, receipt_handler& answer) {
  auto started =
      start_command_span(tracing, request, 1, std::string("forward ").append(request.entity.type()), span_kind::client);
  if (!started) return;
  started->set_entity(request.entity);
  request.from.trace = started->trace();
  finish_with_answer(tracing, std::move(started), answer);
}

void trace_command(tracer& tracing, const schema::aggregate_contract& contract, const command_arrival& arrival,
                   command_request& request, receipt_handler& answer) {
  const auto command = command_name(contract, request.command);
  auto name = std::string(request.entity.type()).append(" ").append(command.empty() ? "command" : command);
  auto started = start_command_span(tracing, request, arrival.forwarded ? 1 : 2, std::move(name),
                                    arrival.forwarded ? span_kind::server : span_kind::internal);
  if (!started) return;
  started->start = arrival.admitted;
  started->set_entity(request.entity);
  started->set_text(span_key::command, command);
  started->set_text(span_key::user_id, signature::of(request.from.principal).principal);
  started->set_number("bv.shard", arrival.shard.value);
  request.from.trace = started->trace();
  finish_with_answer(tracing, std::move(started), answer, arrival.latency_us);
}

void trace_commit(tracer& tracing, const command_request& request, receipt_handler& answer) {
  auto started = tracing.start_child(request.from.effective_trace(), "commit");
  if (!started) return;
  started->set_entity(request.entity);
  finish_with_answer(tracing, std::move(started), answer);
}

}  // namespace bv::runtime
