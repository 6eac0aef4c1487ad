#include <algorithm>
#include <bitvelocity/memory_workflow.hpp>
#include <stdexcept>

#include "sagas/engine/workflow/replay.hpp"

namespace bv {
namespace {

/// Decisions that one resume() follows without the test: callbacks, points of no return and new iterations.
constexpr int unattended_decisions_max = 10'000;

std::string call_summary(const call& request) { return sagas::signature_of({.calls = {request}}); }

}  // namespace

void memory_workflow::start(saga_definition definition, const call& request, timestamp now) {
  if (!definition.function) throw std::logic_error("'" + definition.name + "' is a step list, not a workflow");
  definition_ = std::move(definition);
  id_ = sagas::saga_id(request.name, request.id);
  state_.definition = definition_.name;
  state_.version = definition_.version;
  state_.status = sagas::run::status::running;
  state_.input =
      request.body_is_json ? detail::value_or_throw(definition_.input_from_json(request.body)) : request.body;
  state_.iteration_started_at = now_ = now;
  resume();
}

void memory_workflow::resume() {
  const auto run = entity_key::trusted(entity_key::default_tenant, "saga", id_);
  for (int count = 0; count < unattended_decisions_max; ++count) {
    const auto session =
        definition_.function->open(run, detail::value_or_throw(definition_.decode_input(state_.input)));
    result<sagas::workflow_decision> decision;
    session->resume(state_, [&](result<sagas::workflow_decision> made) { decision = std::move(made); });
    if (!decision) return end(sagas::run::status::parked, decision.error());
    if (!follow(*std::move(decision))) return;
  }
  throw std::logic_error("the workflow loops without making a call or waiting");
}

/// Returns whether the function goes on at once.
bool memory_workflow::follow(sagas::workflow_decision decision) {
  if (const auto* returned = std::get_if<sagas::workflow_result>(&decision)) {
    output_ = json_text(returned->output);
    end(sagas::run::status::completed, {});
    return false;
  }
  if (const auto* rejection = std::get_if<sagas::workflow_rejection>(&decision)) {
    end(sagas::run::status::compensated, {error_kind::conflict, rejection->code, rejection->message});
    return false;
  }
  if (auto* continuation = std::get_if<sagas::workflow_continuation>(&decision)) {
    state_.input = std::move(continuation->input);
    state_.history.clear();
    state_.steps.clear();
    ++state_.iteration;
    state_.iteration_started_at = now_;
    compensations_.clear();
    past_point_of_no_return_ = false;
    return true;
  }
  step_ = std::get<sagas::step_request>(std::move(decision));
  past_point_of_no_return_ = past_point_of_no_return_ || step_.point_of_no_return;
  if (!step_.calls.empty() || !step_.signals.empty() || step_.until != timestamp{}) return false;
  outcomes_ = {{.body = "callback:" + step_.callback}};
  record_step();
  return true;
}

void memory_workflow::end(sagas::run::status status, error cause) {
  const bool parks = past_point_of_no_return_ && status == sagas::run::status::compensated;
  state_.status = parks ? sagas::run::status::parked : status;
  fault_ = std::move(cause);
  step_ = {};
}

void memory_workflow::record_step() {
  sagas::run::plan plan{.signature = sagas::signature_of(step_), .source = step_.source};
  plan.calls.resize(step_.calls.size());
  state_.history.push_back({std::move(plan), std::move(outcomes_)});
  state_.steps.push_back({.status = sagas::run::step_status::done, .finished_at = now_});
  outcomes_.clear();
}

const call& memory_workflow::next_call() const {
  if (outcomes_.size() < step_.calls.size()) return step_.calls[outcomes_.size()];
  if (state_.status == sagas::run::status::running)
    throw std::logic_error("the workflow makes no call; its step is: " + sagas::signature_of(step_));
  throw std::logic_error("the workflow makes no call; it is " + status() +
                         (fault_.code.empty() ? "" : " with " + describe(fault_)));
}

memory_workflow& memory_workflow::expect(const call& expected) {
  const auto& actual = next_call();
  if (call_summary(actual) != call_summary(expected))
    throw std::logic_error("expected " + call_summary(expected) + ", but " + step_.source + " calls " +
                           call_summary(actual));
  if (actual.body != expected.body)
    throw std::logic_error(step_.source + " calls " + call_summary(actual) + " with other values than expected");
  return *this;
}

memory_workflow& memory_workflow::finish_call(sagas::run::outcome outcome) {
  const auto target = next_call().to;
  if (const auto& invalid = next_call().fault; invalid && !outcome.fault)
    throw std::logic_error("the call at " + step_.source + " cannot succeed: " + describe(*invalid));
  if (target == call::target::saga || target == call::target::saga_end) outcome.name = "completed";
  if (target == call::target::saga_cancel) outcome.name = "cancelled";
  if (const auto index = outcomes_.size(); !outcome.fault && index < step_.compensations.size())
    if (const auto& compensation = step_.compensations[index]) compensations_.push_back(*compensation);
  outcomes_.push_back(std::move(outcome));
  if (outcomes_.size() < step_.calls.size()) return *this;
  for (const auto& ended : outcomes_)
    if (ended.fault && !step_.returns_faults) {
      end(sagas::run::status::compensated, {error_kind::conflict, ended.fault->code, ended.fault->message});
      return *this;
    }
  record_step();
  resume();
  return *this;
}

memory_workflow& memory_workflow::accept() { return finish_call({}); }

memory_workflow& memory_workflow::accept(const std::vector<named_event>& events) {
  sagas::run::outcome accepted{.version = events.size()};
  accepted.events.reserve(events.size());
  for (const auto& [name, fields] : events)
    accepted.events.push_back("{\"" + name + "\":" + (fields.empty() ? "{}" : fields.text()) + "}");
  return finish_call(std::move(accepted));
}

memory_workflow& memory_workflow::respond_json(const json_text& response) {
  return finish_call({.body = response.text(), .version = 1});
}

memory_workflow& memory_workflow::respond_http(const http_response& response) {
  sagas::run::outcome outcome{.body = encode(response)};
  if (response.status >= 400) outcome.fault = {"conflict", "http_" + std::to_string(response.status), {}, {}};
  return finish_call(std::move(outcome));
}

memory_workflow& memory_workflow::fail(std::string code, std::string message) {
  return finish_call({.fault = sagas::run::fault{"conflict", std::move(code), std::move(message), {}}});
}

memory_workflow& memory_workflow::signal(std::string name, std::string payload, duration delay) {
  if (std::ranges::count(step_.signals, name) == 0)
    throw std::logic_error("the workflow does not wait for the signal '" + name + "'");
  if (step_.until != timestamp{} && now_ + delay > std::max(now_, step_.until))
    throw std::logic_error("the wait at " + step_.source + " times out before the signal arrives");
  now_ = now_ + delay;
  outcomes_ = {{.body = std::move(payload), .name = std::move(name)}};
  record_step();
  resume();
  return *this;
}

memory_workflow& memory_workflow::time_out() {
  if (step_.until == timestamp{}) throw std::logic_error("the workflow neither sleeps nor waits with a timeout");
  now_ = std::max(now_, step_.until);
  outcomes_.resize(1);
  record_step();
  resume();
  return *this;
}

std::string memory_workflow::status() const { return std::string(sagas::run::to_string(state_.status)); }

}  // namespace bv
