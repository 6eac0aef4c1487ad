#include "sagas/engine/supervisor/saga_trace.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/mutation.hpp"
#include "sagas/engine/core.hpp"

namespace bv::sagas {
namespace {

void set_span_fault(runtime::span& target, const std::optional<run::fault>& fault) {
  if (fault) target.set_error({error_kind_from(fault->kind), fault->code, {}});
}

timestamp iteration_start_of(const run::state& state) { return std::max(state.started_at, state.iteration_started_at); }

/// The end of the latest step, which is as much as the state knows of the current one's start.
timestamp step_start_of(const run::state& state) {
  auto start = iteration_start_of(state);
  for (const auto& step : state.steps) start = std::max(start, step.finished_at);
  return start;
}

/// A workflow's step without a name has its signature instead, which contains IDs and paths.
std::string span_label_of_step(const run::state& state, std::uint32_t index) {
  const auto& name = state.steps[index].name;
  if (!state.is_workflow || name != state.history[index].plan.signature) return name;
  const auto& plan = state.history[index].plan;
  if (!plan.calls.empty()) return plan.calls.front().name;
  if (!plan.signals.empty()) return "wait";
  if (!plan.callback.empty()) return "callback";
  return plan.point_of_no_return ? "point of no return" : "sleep";
}

}  // namespace

saga_trace::saga_trace(runtime::tracer& tracing, entity_key self, const trace_context& origin, const run::state& first,
                       bool recovered)
    : tracing_(tracing),
      self_(std::move(self)),
      origin_(origin),
      parent_id_(origin.span_id),
      definition_(first.definition),
      tracestate_(tracestate_in(first.trace)) {
  if (mutated("saga-span-per-leader")) origin_ = derived_context(origin, std::to_string(tracing.now().ns));
  begin_iteration(first);
  if (!recovered) return;
  reported_ = first.status;
  resumed_since_ = step_start_of(first);
  const auto ended_steps = std::ranges::count_if(
      first.steps, [](const run::step& step) { return step.status != run::step_status::pending; });
  unseen_ = {first.iteration, static_cast<std::uint32_t>(ended_steps)};
}

std::optional<saga_trace::position> saga_trace::position_of(const run::state& state) {
  const bool compensates = state.status == run::status::compensating;
  if ((!compensates && state.status != run::status::running) || state.current >= state.steps.size())
    return std::nullopt;
  return position{state.iteration, state.current, compensates};
}

trace_context saga_trace::run_context(std::uint64_t iteration) const {
  return derived_context(origin_, self_.text() + " " + std::to_string(iteration));
}

const trace_context& saga_trace::attempt_context() {
  retry_has_calls_ = retry_ && !mutated("retry-span-dropped");
  if (retry_) return retry_->context;
  return step_ ? step_->context : run_.context;
}

void saga_trace::describe(runtime::span& target) const {
  target.tracestate = tracestate_;
  target.set_entity(self_);
  target.set_text(runtime::span_key::saga_name, definition_);
  const auto id = self_.id();
  target.set_text(runtime::span_key::saga_id, id);
  if (id.size() > definition_.size() && id.starts_with(definition_))
    target.set_text("bv.saga.business_id", id.substr(definition_.size() + 1));
}

// --- The run -----------------------------------------------------------------------------------------------

void saga_trace::begin_iteration(const run::state& state) {
  iteration_ = state.iteration;
  restarts_ = state.restarts;
  reported_ = run::status::unstarted;
  run_ = {};
  run_.context = run_context(iteration_);
  run_.parent_id = parent_id_;
  run_.name = "saga " + definition_;
  run_.start = iteration_start_of(state);
  describe(run_);
  run_.set_text(runtime::span_key::user_id, state.owner.value_or(""));
  if (iteration_ > 0) run_.set_number(runtime::span_key::saga_iteration, static_cast<std::int64_t>(iteration_));
}

void saga_trace::report_run(std::string_view status, const std::optional<run::fault>& fault, bool parked) {
  auto ended = std::make_shared<runtime::span>(run_);
  ended->set_text("bv.saga.status", status);
  if (parked)
    ended->fail(fault ? fault->code : "saga_parked");
  else
    set_span_fault(*ended, fault);
  tracing_.finish(std::move(ended));
}

void saga_trace::report_end(const run::state& state) {
  if (std::exchange(reported_, state.status) == state.status) return;
  const bool parked = state.status == run::status::parked;
  const bool parked_at_step = parked && state.current < state.steps.size();
  report_run(to_string(state.status), parked_at_step ? state.steps[state.current].fault : state.fault, parked);
}

void saga_trace::on_committed(const run::state& state) {
  if (state.iteration != iteration_) {
    // A restarted run has reported its end, unless it has ended and restarted in one record.
    if (!is_over(reported_)) report_run(state.restarts == restarts_ ? "continued" : "restarted", std::nullopt, false);
    begin_iteration(state);
  }
  if (is_over(state.status) || state.status == run::status::parked) return report_end(state);
  if (reported_ == run::status::parked) reported_ = state.status;  // redriven
}

// --- Steps -------------------------------------------------------------------------------------------------

void saga_trace::on_working(const run::state& state) {
  const auto at = position_of(state);
  if (step_ && at != position_) finish_step(state);
  report_unseen_steps(state);
  if (at && !step_) {
    step_ = start_step(state, *at);
    if (resumed_since_ != timestamp{}) step_->start = resumed_since_;
    if (!at->compensates) unseen_ = {at->iteration, at->step + 1};
  }
  position_ = at;
  resumed_since_ = {};
  if (at) {
    const auto& step = state.steps[at->step];
    if (retry_ && retry_->start != step.retry_at) finish_retry(step.fault);
    if (!retry_ && step.retry_at != timestamp{}) start_retry(step);
  }
  // Before the end is committed: if this node loses its leadership then, the next leader never loads the run.
  if (is_over(state.status)) report_end(state);
}

runtime::open_span saga_trace::start_step(const run::state& state, const position& at) const {
  const auto parent = run_context(at.iteration);
  const std::string action = at.compensates ? "compensate " : "step ";
  const auto label = span_label_of_step(state, at.step);
  auto started =
      tracing_.start_as(derived_context(parent, action + std::to_string(at.step)), parent.span_id, action + label);
  describe(*started);
  started->set_text(runtime::span_key::saga_step, label);
  started->set_number(runtime::span_key::saga_step_index, at.step);
  if (at.iteration > 0) started->set_number(runtime::span_key::saga_iteration, static_cast<std::int64_t>(at.iteration));
  return started;
}

void saga_trace::finish_step(const run::state& state) {
  std::optional<run::fault> fault;
  if (position_ && state.iteration == position_->iteration && position_->step < state.steps.size()) {
    const auto& step = state.steps[position_->step];
    if (position_->compensates) {
      if (step.status != run::step_status::undone) fault = step.fault;
    } else {
      // The reason for a compensation is newer than the fault of an earlier attempt.
      fault = step.status == run::step_status::done || !state.fault ? step.fault : state.fault;
    }
  }
  finish_retry(fault);
  set_span_fault(*step_, fault);
  tracing_.finish(std::exchange(step_, nullptr));
}

/// A workflow's step can begin and end in one record, as when its signal has already arrived.
void saga_trace::report_unseen_steps(const run::state& state) {
  if (!state.is_workflow) return;
  if (unseen_.iteration != state.iteration) unseen_ = {state.iteration, 0};
  for (; unseen_.step < state.steps.size(); ++unseen_.step) {
    if (state.steps[unseen_.step].status != run::step_status::done) return;
    auto ended = start_step(state, unseen_);
    ended->start = ended->end = state.steps[unseen_.step].finished_at;
    tracing_.finish(std::move(ended));
  }
}

/// The time identifies the attempt, because a call that met overload does not count as a failed attempt.
void saga_trace::start_retry(const run::step& step) {
  const auto label = step_->text(runtime::span_key::saga_step);
  retry_ = tracing_.start_as(derived_context(step_->context, "retry " + std::to_string(step.retry_at.ns)),
                             step_->context.span_id, std::string("retry ").append(label));
  retry_->start = step.retry_at;
  describe(*retry_);
  retry_->set_text(runtime::span_key::saga_step, label);
  retry_->set_number("bv.saga.attempt", std::int64_t{step.failed_attempts} + 1);
}

void saga_trace::finish_retry(const std::optional<run::fault>& fault) {
  auto ended = std::exchange(retry_, nullptr);
  if (!ended) return;
  // The step has ended before the retry was due, unless the clock was set back after its calls.
  if (!std::exchange(retry_has_calls_, false) && ended->start > tracing_.now()) return;
  set_span_fault(*ended, fault);
  tracing_.finish(std::move(ended));
}

runtime::open_span saga_trace::start_call(std::string_view service, std::uint16_t branch_number) {
  const auto& parent = attempt_context();
  auto started = tracing_.start_as(derived_context(parent, "call " + std::to_string(branch_number)), parent.span_id,
                                   std::string("call ").append(service));
  describe(*started);
  started->set_text("service.peer.name", service);
  return started;
}

}  // namespace bv::sagas
