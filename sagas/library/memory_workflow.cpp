#include <algorithm>
#include <bitvelocity/memory_workflow.hpp>
#include <stdexcept>

#include "sagas/engine/step_run.hpp"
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

std::unique_ptr<sagas::workflow_session> memory_workflow::open_session() const {
  return definition_.function->open(entity_key::trusted(entity_key::default_tenant, "saga", id_),
                                    detail::value_or_throw(definition_.decode_input(state_.input)));
}

void memory_workflow::resume() {
  for (int count = 0; count < unattended_decisions_max; ++count) {
    result<sagas::workflow_decision> decision;
    open_session()->resume(state_, [&](result<sagas::workflow_decision> made) { decision = std::move(made); });
    if (!decision) return end(sagas::run::status::parked, decision.error());
    if (!follow(*std::move(decision))) return;
  }
  throw std::logic_error("the workflow loops without making a call or waiting");
}

void memory_workflow::apply(const sagas::run::update& update) {
  if (update.status) state_.published = update.status;
  state_.attributes.insert(state_.attributes.begin(), update.attributes.begin(), update.attributes.end());
  for (const auto& name : update.patches)
    state_.patches.push_back({name, static_cast<std::uint16_t>(state_.history.size())});
  for (const auto& [request, value, fault] : update.responses) {
    if (request != std::to_string(signals_)) continue;
    signal_response_ =
        fault ? failure(error_kind::conflict, fault->code, fault->message) : result<json_text>(json_text(value));
  }
}

std::string memory_workflow::attribute(std::string_view name) const {
  const auto newest = std::ranges::find(state_.attributes, name, &sagas::run::attribute::name);
  return newest == state_.attributes.end() ? "" : newest->value;
}

/// Returns whether the function goes on at once.
bool memory_workflow::follow(sagas::workflow_decision decision) {
  std::visit([this](const auto& chosen) { apply(chosen.update); }, decision);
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
    state_.patches.clear();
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
  plan.signals = step_.signals;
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
  const auto child = next_call().child;
  if (target == call::target::saga || target == call::target::saga_end)
    outcome.name = child.waits ? "completed" : "running";
  const bool returns_faults = step_.returns_faults || step_.race;
  if (outcome.fault && !returns_faults && child.on_failure == child_failure::proceed)
    outcome = {.name = "compensated", .rejected = true};
  if (target == call::target::saga_cancel) outcome.name = "cancelled";
  outcome.rejected = outcome.rejected || outcome.fault;
  outcomes_.push_back(std::move(outcome));
  if (step_.race && !outcomes_.back().fault) return end_wait({.version = outcomes_.size()}), *this;
  if (outcomes_.size() < step_.calls.size()) return *this;
  if (step_.race) return end_wait({.fault = outcomes_.front().fault}), *this;
  add_compensations();
  for (std::size_t i = 0; i < outcomes_.size() && !returns_faults; ++i)
    if (const auto& fault = outcomes_[i].fault) {
      const bool escalates = step_.calls[i].child.on_failure == child_failure::escalate;
      end(escalates ? sagas::run::status::parked : sagas::run::status::compensated,
          {error_kind::conflict, fault->code, fault->message});
      return *this;
    }
  record_step();
  resume();
  return *this;
}

/// The calls of a race that have no result yet lose it.
void memory_workflow::end_wait(sagas::run::outcome ending) {
  outcomes_.resize(step_.calls.size(), sagas::lost_race({}));
  add_compensations();
  outcomes_.push_back(std::move(ending));
  record_step();
  resume();
}

void memory_workflow::add_compensations() {
  auto planned = step_.compensations;
  if (std::ranges::any_of(planned,
                          [](const auto& compensation) { return compensation && compensation->needs_result; })) {
    auto before = state_;
    before.replans = true;
    result<sagas::workflow_decision> decision;
    open_session()->plan_compensation(before, outcomes_, [&](auto made) { decision = std::move(made); });
    planned = std::get<sagas::step_request>(detail::value_or_throw(std::move(decision))).compensations;
  }
  for (std::size_t i = 0; i < planned.size(); ++i)
    if (auto& compensation = planned[i]; compensation && !outcomes_[i].rejected)
      compensations_.push_back(*std::move(compensation));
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
  signal_response_.reset();
  end_wait({.body = std::move(payload), .name = std::move(name), .request = std::to_string(++signals_)});
  return *this;
}

memory_workflow& memory_workflow::time_out() {
  if (step_.until == timestamp{}) throw std::logic_error("the workflow neither sleeps nor waits with a timeout");
  now_ = std::max(now_, step_.until);
  end_wait({});
  return *this;
}

std::string memory_workflow::status() const { return std::string(sagas::run::to_string(state_.status)); }

}  // namespace bv
