// The half of the supervisor that asks others.
#include <algorithm>
#include <utility>

#include "base/hash.hpp"
#include "base/mutation.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/resilience/service_gate.hpp"
#include "sagas/engine/supervisor/supervisor.hpp"
#include "sagas/engine/workflow/compensation.hpp"
#include "sagas/engine/workflow/plan.hpp"

namespace bv::sagas {
namespace {

call_result result_of_receipt(result<runtime::receipt>&& done) {
  if (!done) return {.fault = std::move(done).error()};
  const bool events_unavailable = done->payloads.size() != done->events.size();
  return {{.version = done->version, .events = std::move(done->payloads), .events_unavailable = events_unavailable}};
}

call_result result_of_response(result<bytes> response, std::size_t size_bytes_max) {
  if (!response) return {.fault = std::move(response).error()};
  if (response->size() <= size_bytes_max) return {{.body = *std::move(response)}};
  return {.fault = error{error_kind::too_large, "answer_too_large",
                         "the response to a saga's call must not exceed " + std::to_string(size_bytes_max) + " bytes"}};
}

}  // namespace

void supervisor::trace_committed(const run::state& state, bool recovered) {
  if (!trace_) {
    auto* const tracing = services_.tracing();
    if (!tracing || !tracing->records(state.trace)) return;
    const auto origin = parse_traceparent(traceparent_in(state.trace));
    if (!origin) return;
    trace_ = std::make_unique<saga_trace>(*tracing, self_, *origin, state, recovered);
  }
  trace_->on_committed(state);
}

std::uint16_t supervisor::place_of(const branch& one) const {
  return working_.status == run::status::compensating ? static_cast<std::uint16_t>(one.number | undo_place)
                                                      : one.number;
}

/// What is known without asking: how the saga ended that the branch waits for, or what an earlier go was answered.
std::optional<call_result> supervisor::known_answer(const branch& one) const {
  if (working_.status == run::status::running)
    if (const auto* supplied = supplied_outcome(working_.steps[working_.current], one.number))
      return call_result{*supplied};
  if (auto known = known_repetition(one)) return known;
  if (one.asked.fault) return call_result{.fault = *one.asked.fault};
  if (const auto* ended = member_of(one)) return result_of(one.asked, *ended);
  if (!working_.awaited_calls.empty() && !std::ranges::binary_search(working_.awaited_calls, one.number))
    return call_result{working_.history[working_.current].outcomes[one.number]};
  if (working_.is_workflow && working_.status == run::status::running && working_.awaited_calls.empty()) {
    const auto& stored = working_.history[working_.current].outcomes;
    if (one.number < stored.size() && is_settled(stored[one.number])) return call_result{stored[one.number]};
  }
  if (got_done_.at != current_position()) return std::nullopt;
  const auto found = got_done_.answers.find(one.number);
  return found == got_done_.answers.end() ? std::nullopt : std::optional(found->second);
}

/// Spares the repetition of a call whose response has arrived, or that was never sent.
std::optional<call_result> supervisor::known_repetition(const branch& one) const {
  if ((one.number & repeat_branch) == 0 || !planned_ || planned_->iteration != working_.iteration ||
      planned_->step != working_.current)
    return std::nullopt;
  if (call_index(one.number) >= planned_->calls_sent)
    return call_result{.fault = error{error_kind::conflict, "no_effect", "the call was not sent"}};
  const auto found = planned_->results.find(call_index(one.number));
  return found == planned_->results.end() ? std::nullopt : std::optional(found->second);
}

bool supervisor::is_compensation(const branch& one) const {
  return working_.status == run::status::compensating && (one.number & repeat_branch) == 0;
}

error supervisor::payload_too_large(const std::string& what, std::size_t size_bytes_max) {
  return {error_kind::internal, std::string(payload_too_large_code),
          what + " exceeds " + std::to_string(size_bytes_max) + " bytes" + raise_limit_hint};
}

/// How the saga ended that the branch waits for, or null.
const run::member* supervisor::member_of(const branch& one) const {
  if (!awaits_saga(one.asked)) return nullptr;
  for (const auto& member : working_.members)
    if (member.step == working_.current && member.branch == place_of(one)) return &member;
  return nullptr;
}

void supervisor::launch() {
  while (auto* const one = open_->next()) {
    if (auto known = known_answer(*one))
      open_->answered(one->number, *std::move(known));
    else if (withheld_ || is_overdue())
      withheld_ = true;  // tick() ends the step
    else
      ask(*one);
  }
}

bool supervisor::is_overdue() const {
  const auto due = wake_at(working_);
  return due != timestamp{} && due <= services_.now();
}

/// Error `saga_step_too_large`: they would not fit into a command. A step list's advance has no plan beside them.
result<void> supervisor::check_outcomes_size(std::size_t size_bytes) const {
  const auto size_max = settings().step_size_bytes_max() * (working_.is_workflow ? 1 : 2);
  if (size_bytes <= size_max) return {};
  return failure(
      error_kind::internal, "saga_step_too_large",
      "the results of a step must not exceed " + std::to_string(size_max) + " bytes in total" + raise_limit_hint);
}

result<std::vector<run::outcome>> supervisor::storable_outcomes() const {
  auto outcomes = open_->outcomes(working_.steps[working_.current].name);
  BV_TRY(check_outcomes_size(stored_size_bytes(outcomes)));
  return outcomes;
}

result<void> supervisor::add_results(run::finished& done) const {
  if (!working_.is_workflow) {
    done.results = open_->results();
    return check_outcomes_size(open_->outcomes_size_bytes(working_.steps[working_.current].name));
  }
  BV_ASSIGN(done.outcomes, storable_outcomes());
  done.at = services_.now();
  return create_callback(done);
}

/// The step stays open, and settled, until the saga has decided what follows.
void supervisor::fail_step() {
  if (flushing_) return;
  const auto step = static_cast<std::uint16_t>(working_.current);
  engine_->measured.failed_attempts.add();
  if (!mutated("step-asked-from-the-start")) got_done_ = {current_position(), open_->done()};
  auto broken = open_->broken(step, working_.steps[step].name);
  broken.resumed = recovered_;
  if (options().returns_faults) {
    auto outcomes = storable_outcomes();
    if (!outcomes) return give_up(outcomes.error());
    broken.outcomes = *std::move(outcomes);
  } else if (working_.is_workflow && working_.status == run::status::running && !open_->done().empty()) {
    broken.outcomes = outcomes_so_far(broken.fault);
  }
  flush(std::move(broken));
}

/// The same for every retry of a call, also after a restart, so the target repeats its first response. Only the redrive
/// of a rejected call gets a new ID, because the target would repeat the rejection.
std::string supervisor::command_id(const branch& one, run::status direction) const {
  // The repeated start of a child names another follower, so it cannot have the same ID.
  const bool repeats = (one.number & repeat_branch) != 0 && !awaits_saga(one.asked);
  auto id = call_id(self_.id(), working_, working_.current, repeats ? call_index(one.number) : one.number,
                    direction == run::status::compensating && !repeats, one.asked.command_id);
  if (mutated("unknown-outcome-under-new-id")) id += "~" + std::to_string(services_.random().next());
  return id;
}

/// A call that is undone may still be on its way, from this supervisor's predecessor on another node too.
runtime::command_request supervisor::request_for(const branch& one, entity_key who, bytes command) {
  auto request = request_to(std::move(who), std::move(command), command_id(one, working_.status));
  if (one.undoes_there) request.voids = command_id({call_index(one.number), one.asked}, run::status::running);
  request.deadline = attempt_deadline();
  if (trace_) request.from.trace = trace_->attempt_trace();
  return request;
}

timestamp supervisor::attempt_deadline() const {
  const auto own = options().answer_within;
  return services_.now() + (own > duration::zero() ? own : default_attempt_timeout);
}

runtime::command_request supervisor::request_to(entity_key who, bytes command, std::string id) {
  if (!cause_ || cause_->trace != latest_.trace || cause_->correlation != latest_.correlation)
    cause_ = std::make_shared<runtime::caller>(runtime::caller{{}, latest_.trace, latest_.correlation});
  return {.entity = std::move(who),
          .command = std::move(command),
          .command_id = std::move(id),
          .from = {.principal = {},
                   .trace = trace_ ? trace_->run_trace() : std::string(),
                   .correlation = {},
                   .source = runtime::origin::saga,
                   .cause = cause_},
          .deadline = {},
          .expected_version = {},
          .responds_at_append = true};
}

void supervisor::ask(branch& one) {
  ++under_way_;
  needs_barrier(one.asked) ? ask_after_barrier(one) : send_call(one);
}

/// A query stays on the node, but must see the run's earlier steps, and read models see only commits. A read of an
/// entity waits for that entity's commit by itself.
bool supervisor::needs_barrier(const call& asked) const {
  if (asked.to == call::target::entity || asked.to == call::target::state || targets_saga(asked)) return false;
  if (mutated("barrier-only-at-point-of-no-return") && !working_.point_of_no_return_passed) return false;
  return !services_.all_committed();
}

/// The call counts as under way, but is not sent if the run has changed or become overdue meanwhile.
void supervisor::ask_after_barrier(const branch& one) {
  services_.when_committed([this, ticket = call_ticket{epoch_, one.number}] {
    if (ticket.epoch < abandoned_before_) return;
    if (ticket.epoch == epoch_) {
      withheld_ = withheld_ || is_overdue();
      if (!withheld_) return send_call(open_->asked(ticket.branch_number));
    }
    --under_way_;
    drive();
  });
}

void supervisor::send_call(branch& one) {
  engine_->measured.calls.add();
  if (auto* planned = planned_current_step())
    planned->calls_sent = std::max<std::size_t>(planned->calls_sent, call_index(one.number) + 1U);
  switch (one.asked.to) {
    case call::target::entity: return one.asked.command_id.empty() ? ask_entity(one) : ask_redriven(one, true);
    case call::target::service:
    case call::target::http: return ask_service(one);
    case call::target::query: return ask_query(one);
    case call::target::state: return ask_state(one);
    case call::target::code: return ask_code(one);
    case call::target::saga:
    case call::target::saga_end:
    case call::target::saga_cancel: return ask_saga(one);
  }
}

void supervisor::fail_later(const branch& one, const error& why) {
  services_.after({}, [this, epoch = epoch_, number = one.number, why] { answered(epoch, number, {.fault = why}); });
}

void supervisor::ask_entity(branch& one) {
  auto who = entity_key::make(self_.tenant(), one.asked.name, one.asked.id);
  if (!who) return fail_later(one, who.error());
  const auto make_request = [&] {  // its result is constructed in the parameter, without a move
    auto request = request_for(one, *std::move(who), std::move(one.asked.body));
    request.value = std::move(one.asked.value);
    request.wants_events = working_.is_workflow && !is_compensation(one);
    return request;
  };
  services_.ask(make_request(), [this, ticket = call_ticket{epoch_, one.number}](result<runtime::receipt>&& done) {
    answered(ticket.epoch, ticket.branch_number, result_of_receipt(std::move(done)));
  });
}

/// The call of a reaction's dead letter. A redelivery of the event to the fixed code may have made it already, so it is
/// sent under the reaction's own command id first. A rejection of that may be the stored one: then a new id follows.
void supervisor::ask_redriven(const branch& one, bool under_first_id) {
  auto request = request_for(one, entity_key::trusted(self_.tenant(), one.asked.name, one.asked.id), one.asked.body);
  const bool has_new_id = under_first_id && request.command_id != one.asked.command_id;
  if (under_first_id) request.command_id = one.asked.command_id;
  services_.ask(std::move(request), [this, epoch = epoch_, one, has_new_id](result<runtime::receipt> done) {
    if (!done && is_refusal(done.error().kind) && epoch == epoch_) {
      if (has_new_id) return ask_redriven(one, false);
      if (const auto& fallback = one.asked.otherwise; fallback && !fallback->fault)
        return ask_redriven({one.number, *fallback}, true);
    }
    answered(epoch, one.number, result_of_receipt(std::move(done)));
  });
}

error supervisor::unknown_service(const call& asked, error_kind kind) {
  const auto hint = asked.to == call::target::http ? "; declare it in the config as [services." + asked.name + "]" : "";
  return {kind, "service_unknown", "this node has no service '" + asked.name + "'" + hint, asked.name};
}

/// A service that has sent too large a response has done its work, so the call must not count as failed.
call_result supervisor::service_result(const std::string& service, bool is_http, bool needs_response,
                                       result<bytes> response) const {
  const auto size_max = settings().response_size_bytes_max();
  const bool too_large =
      response ? !is_http && response->size() > size_max : response.error().code == "http_response_too_large";
  if (too_large && !needs_response) return {};
  if (too_large)
    return {.fault = payload_too_large("'" + service + "' has accepted the request, but its response", size_max)};
  if (!response) return {.fault = std::move(response).error()};
  auto rejection = is_http ? rejection_of(service, *response) : std::nullopt;
  return {{.body = *std::move(response)}, std::move(rejection)};
}

void supervisor::ask_service(branch& one) {
  const bool is_http = one.asked.to == call::target::http;
  if (http_request sent; is_http && one.asked.body.size() > settings().request_size_bytes_max() &&
                         decode(one.asked.body, sent) && sent.body.size() > settings().request_size_bytes_max())
    return fail_later(
        one, payload_too_large("the request to '" + one.asked.name + "'", settings().request_size_bytes_max()));
  const auto at = current_position();
  const bool needs_response = !is_compensation(one);
  const auto traced = trace_ ? trace_->start_call(one.asked.name, one.number) : nullptr;
  auto deliver = services_.on_shard([this, epoch = epoch_, number = one.number, name = one.asked.name, is_http, at,
                                     traced, needs_response](result<bytes> response) {
    if (!response && response.error().kind == error_kind::timeout && epoch >= abandoned_before_) uncertain_ = at;
    auto answer = service_result(name, is_http, needs_response, std::move(response));
    if (traced) {
      if (answer.fault) traced->set_error(*answer.fault);
      services_.tracing()->finish(traced);
    }
    answered(epoch, number, std::move(answer));
  });
  const auto service = engine_->services.find(one.asked.name);
  if (service == engine_->services.end()) return deliver(failure(unknown_service(one.asked, error_kind::unavailable)));
  const bool may_have_run_ahead =
      recovered_ && !working_.is_workflow && definition_->journaled == progress::checkpoints;
  service_request request{
      .body = std::move(one.asked.body),
      .idempotency_key = command_id(one, working_.status),
      .trace = traced ? traced->trace() : latest_.trace,
      .deadline = service->second->policy().backpressure ? wake_at(working_) : attempt_deadline(),
      .tenant = std::string(self_.tenant()),
      .attempt_timeout = is_http ? options().answer_within : duration{},
      .earlier_outcome_unknown = uncertain_ == at || may_have_run_ahead || (one.number & repeat_branch) != 0,
      .tracing = traced ? services_.tracing() : nullptr};
  if (const auto gate = engine_->gates.find(one.asked.name); gate != engine_->gates.end())
    return gate->second->call(service->second, std::move(request), std::move(deliver));
  service->second->call(std::move(request), std::move(deliver));
}

void supervisor::ask_query(const branch& one) {
  if (!engine_->queries)
    return fail_later(one,
                      {error_kind::unavailable, "queries_unavailable", "this node does not run queries for sagas"});
  engine_->queries(std::string(self_.tenant()), one.asked.name, one.asked.body,
                   services_.on_shard([this, epoch = epoch_, number = one.number](result<bytes> response) {
                     answered(epoch, number,
                              result_of_response(std::move(response), settings().request_size_bytes_max()));
                   }));
}

void supervisor::ask_state(const branch& one) {
  const auto who = entity_key::make(self_.tenant(), one.asked.name, one.asked.id);
  if (!who) return fail_later(one, who.error());
  services_.view({.entity = *who, .deadline = attempt_deadline()},
                 [this, epoch = epoch_, number = one.number](result<runtime::entity_view> seen) {
                   if (!seen) return answered(epoch, number, {.fault = std::move(seen).error()});
                   if (seen->version == 0 || seen->deleted) return answered(epoch, number, {});
                   auto answer = result_of_response(std::move(seen->state), settings().request_size_bytes_max());
                   answer.outcome.version = seen->version;
                   answered(epoch, number, std::move(answer));
                 });
}

/// 0 if there is nothing to send.
timestamp supervisor::slow_calls_due() const {
  if (!definition_ || !definition_->when_slow || slow_calls_sent_ || !at_work()) return {};
  return working_.started_at + definition_->slow_after;
}

/// They belong to no step, so the journal does not record them. A new supervisor sends them again, under the same IDs.
void supervisor::send_slow_calls() {
  if (const auto due = slow_calls_due(); due == timestamp{} || services_.now() < due) return;
  slow_calls_sent_ = true;
  const auto report = [this](const error& cause) {
    engine_->notes({runtime::note_level::error, "a saga's when_slow function failed: " + describe(cause), self_.text(),
                    latest_.trace, latest_.correlation, true});
  };
  const auto made = slow_calls_of(*definition_, input_.get(), self_.id(), working_);
  if (!made) return report(made.error());
  for (const auto& one : *made) {
    if (!one) continue;
    auto target = entity_key::make(self_.tenant(), one->name, one->id);
    if (!target) return report(target.error());
    auto request = request_to(*std::move(target), one->body, "saga-slow:" + to_hex(hash128(self_.id())));
    request.deadline = services_.now() + default_attempt_timeout;
    request.responds_at_append = false;
    services_.ask(std::move(request), [this](const result<runtime::receipt>& done) {
      if (done || is_refusal(done.error().kind)) return;
      services_.after(std::max(own_retry, definition_->slow_after), [this] {
        slow_calls_sent_ = false;
        send_slow_calls();
      });
    });
  }
}

void supervisor::answered(std::uint64_t epoch, std::uint16_t branch_number, call_result answer) {
  if (epoch < abandoned_before_) return;
  --under_way_;
  // While results are lacking, no compensation of this step has been sent, so the response is that of a call.
  if (auto* planned = planned_current_step(); planned && (branch_number & cancel_branch) == 0 &&
                                              (!answer.fault || is_refusal(answer.fault->kind)) &&
                                              (working_.status == run::status::running || lacks_results(working_)))
    planned->results.insert_or_assign(call_index(branch_number), answer);
  if (epoch == epoch_)
    open_->answered(branch_number, std::move(answer));
  else if (working_.is_workflow && !answer.fault && got_done_.at == current_position())
    got_done_.answers.insert_or_assign(branch_number, std::move(answer));
  drive();
}

}  // namespace bv::sagas
