// The part of the supervisor that gets a workflow's steps from its function.
#include <algorithm>
#include <atomic>
#include <memory>
#include <optional>
#include <utility>

#include "base/sha256.hpp"
#include "runtime/user_code.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/dead_letter.hpp"
#include "sagas/engine/supervisor/supervisor.hpp"
#include "sagas/engine/workflow/compensation.hpp"
#include "sagas/engine/workflow/plan.hpp"
#include "sagas/engine/workflow/replay.hpp"

namespace bv::sagas {
namespace {

/// Only its pauses are used: the number of attempts has no limit.
constexpr retry_policy function_retry = exponential_with_jitter(std::chrono::milliseconds{200}, 1);

/// Passes a session's decision to the supervisor. The session and resume() each set `one_is_done` when they are done,
/// and the second of them delivers the decision. One that is ready at once therefore needs no message.
struct decision_slot {
  std::optional<result<workflow_decision>> decision;
  std::atomic<bool> one_is_done{false};

  result<workflow_decision> take() { return std::move(decision).value(); }
};

bool is_temporary_failure(error_kind kind) {
  return kind == error_kind::unavailable || kind == error_kind::overloaded || kind == error_kind::timeout;
}

}  // namespace

/// Before latest_ replaces working_. The session stays only if all that it has seen and proposed is committed.
void supervisor::leave_workflow_state() {
  const bool continued = latest_.iteration != working_.iteration;
  if (continued || latest_.status != run::status::running || !pending_.empty() || resuming_ || proposal_)
    session_.reset();
  if (continued && latest_.restarts == working_.restarts) engine_->measured.continuations.add();
  if (open_ && latest_.status == working_.status) got_done_ = {current_position(), open_->done()};
  // The step has returned its timeout, or a signal or the time has won its race. The function does not wait for the calls that are still in flight.
  const bool still_running = latest_.status == run::status::running && working_.status == run::status::running;
  if (under_way_ > 0 && still_running && latest_.current > working_.current) abandon_calls();
  resuming_ = false;
  proposal_.reset();
}

void supervisor::abandon_calls() {
  under_way_ = 0;
  abandoned_before_ = ++epoch_;
}

supervisor::planned_step* supervisor::planned_current_step() {
  const bool is_current = planned_ && planned_->iteration == working_.iteration && planned_->step == working_.current;
  return is_current ? planned_.get() : nullptr;
}

bool supervisor::open_workflow_step() {
  if (needs_function(working_)) {
    resume();
    return false;
  }
  if (!is_active(working_) || working_.steps[working_.current].retry_at > services_.now()) return false;
  auto branches = workflow_branches(working_);
  // Steps that have nothing to compensate share a record with the step before them.
  if (!branches.empty() && (!pending_.empty() || flushing_)) {
    flush();
    return false;
  }
  for (const auto& one : branches) {
    if (one.asked.to == call::target::code && !load_definition()) return false;
    const bool to_service = one.asked.to == call::target::service || one.asked.to == call::target::http;
    if (!to_service || one.asked.fault || engine_->services.contains(one.asked.name)) continue;
    give_up(unknown_service(one.asked, error_kind::internal));
    return false;
  }
  planned_options_ = options_of_step(working_);
  for (auto& one : branches)
    if (!planned_options_.acts.empty() && is_compensation(one) && (one.number & cancel_branch) == 0)
      one.tolerated = &planned_options_.acts.front().tolerated;
  open_.emplace(std::move(branches), planned_options_);
  return true;
}

void supervisor::resume() {
  if (proposal_) return flush();
  if (resuming_ || flushing_ || services_.now() < resume_at_) return;
  // With large payloads, the outcomes and the next plan would not fit into one command.
  if (settings().payload_size_bytes_max > 0 && !pending_.empty() &&
      stored_size_bytes(pending_.back().outcomes) > saga_settings().step_size_bytes_max())
    return flush();
  if (const auto found = find_definition(); !found)
    return working_.status == run::status::compensating && working_.replans ? keep_stored_compensations(found.error())
                                                                            : give_up(found.error());
  resuming_ = true;
  const auto run = [this, epoch = epoch_](bool was_postponed) {
    if (epoch != epoch_) return;
    run_function();
    if (was_postponed) drive();
  };
  if (!definition_->function->is_remote()) return services_.run_in_slice(run);
  if (services_.all_committed()) return run(false);
  services_.when_committed([run] { run(true); });
}

void supervisor::run_function() {
  const auto slot = std::make_shared<decision_slot>();
  auto notify = services_.on_shard([this, epoch = epoch_, slot](const result<bytes>&) {
    if (epoch != epoch_) return;
    on_decided(slot->take());
    drive();
  });
  decision_handler done = [slot, notify = std::move(notify)](result<workflow_decision> decision) {
    slot->decision = std::move(decision);
    if (slot->one_is_done.exchange(true)) notify(bytes());
  };
  const auto title = [this] { return "the function of saga " + std::string(self_.id()); };
  const auto called = runtime::run_user_code(title, [&]() -> result<void> {
    const bool compensates = working_.status == run::status::compensating;
    if (!session_ || compensates) {
      session_ = definition_->function->open(self_, input_);
      if (!working_.history.empty()) engine_->measured.replays.add();
    }
    if (working_.replans)
      session_->resume(before_current_step(working_), std::move(done));
    else if (compensates)
      session_->plan_compensation(before_current_step(working_), known_outcomes(working_), std::move(done));
    else
      session_->resume(working_, std::move(done));
    return {};
  });
  if (!called) return on_decided(failure(called.error()));
  if (slot->one_is_done.exchange(true)) on_decided(slot->take());
}

void supervisor::on_decided(result<workflow_decision> decision) {
  resuming_ = false;
  auto proposal = decision ? proposal_for(*std::move(decision)) : failure(std::move(decision).error());
  if (proposal) {
    resume_failures_ = 0;
    proposal_ = *std::move(proposal);
    return flush();
  }
  session_.reset();
  const auto& cause = proposal.error();
  if (is_temporary_failure(cause.kind)) return retry_function(cause);
  if (flushing_) return;  // the function is run again after that advance
  if (working_.status == run::status::compensating && working_.replans) return keep_stored_compensations(cause);
  engine_->notes({runtime::note_level::error, "a workflow's function failed: " + describe(cause), self_.text(),
                  latest_.trace, latest_.correlation, true});
  give_up(cause);
}

/// Also sets update_.
result<run::proposal> supervisor::proposal_for(workflow_decision decision) {
  BV_ASSIGN(update_, take_update(decision));
  auto* const step = std::get_if<step_request>(&decision);
  const auto& configured = settings().workflow_retry;
  if (step && configured && !step->calls.empty() && !working_.point_of_no_return_passed) {
    if (!step->retry) step->retry = configured;
    if (step->retry_sets_only_delays) step->retry->attempts_max = configured->attempts_max;
  }
  BV_ASSIGN(auto proposal, to_proposal(std::move(decision), settings()));
  if (working_.status == run::status::compensating) {
    update_.reset();
    return merge_compensations(working_, proposal);
  }
  // After a redrive, a rejected call is sent again, and its earlier response no longer counts.
  if (working_.replans) planned_.reset();
  const auto* next = std::get_if<run::plan_step>(&proposal);
  if (next && !working_.replans && std::ranges::any_of(next->plan.compensations, &run::stored_call::needs_result))
    planned_ = std::make_unique<planned_step>(planned_step{working_.iteration, working_.current});
  return proposal;
}

/// A redriven compensation does not depend on the function, which only gets the chance to correct it.
void supervisor::keep_stored_compensations(const error& cause) {
  engine_->notes(
      {runtime::note_level::warning,
       "a redriven run repeats its stored compensation, because its function cannot be replayed: " + describe(cause),
       self_.text(), latest_.trace, latest_.correlation});
  const auto& plan = working_.history[working_.current].plan;
  update_.reset();
  proposal_ = run::plan_compensation{plan.compensations, plan.accepted_codes};
  flush();
}

/// Journals the results that the compensations of the current step were lacking.
void supervisor::record_results() {
  if (flushing_) return;
  auto outcomes = working_.history[working_.current].outcomes;
  outcomes.resize(std::max(outcomes.size(), working_.history[working_.current].plan.calls.size()), unknown_outcome());
  for (auto& [number, answer] : open_->done()) {
    auto& outcome = outcomes[call_index(number)];
    outcome = to_outcome(std::move(answer), working_.steps[working_.current].name);
    // A child that exists reports its end as a member, and needs no response to its cancellation.
    if ((number & cancel_branch) != 0) outcome.rejected = true;
  }
  if (const auto fits = check_outcomes_size(stored_size_bytes(outcomes)); !fits) return give_up(fits.error());
  update_.reset();
  proposal_ = run::await_sagas{{}, std::move(outcomes)};
  flush();
}

/// Only the first failure in a row is journaled and logged.
void supervisor::retry_function(const error& cause) {
  engine_->measured.function_retries.add();
  ++resume_failures_;
  const duration requested = std::chrono::milliseconds{cause.retry_after_ms};
  resume_at_ =
      services_.now() + std::max(function_retry.pause_after(resume_failures_, services_.random().next()), requested);
  if (working_.fault) return;
  engine_->notes({runtime::note_level::warning,
                  "a workflow's function cannot be run and is retried: " + describe(cause), self_.text(), latest_.trace,
                  latest_.correlation});
  update_.reset();
  proposal_ = run::report_delay{to_fault(cause, {})};
  flush();
}

/// If the current step is a callback, gives it its URL.
result<void> supervisor::create_callback(run::finished& done) const {
  if (working_.history[working_.current].plan.callback.empty()) return {};
  const auto secret = engine_->draw_secret ? engine_->draw_secret() : "";
  auto url = engine_->callback_url && !secret.empty() ? engine_->callback_url(self_, secret) : "";
  if (url.empty())
    return failure(error_kind::internal, "saga_callbacks_unavailable",
                   "this node has no public URL for callbacks; configure one, then redrive");
  done.outcomes = {{.body = std::move(url)}};
  done.secret_hash = sha256(secret);
  return {};
}

/// One for each call of the running step: its result, or `of_others` if it has none. Empty if they are too large.
std::vector<run::outcome> supervisor::outcomes_so_far(const run::fault& of_others) const {
  const bool keeps_rejections = working_.history[working_.current].plan.returns_faults;
  const auto done = open_ ? open_->done() : std::map<std::uint16_t, call_result>{};
  const auto branches = workflow_branches(working_);
  std::vector<run::outcome> outcomes(branches.size(), run::outcome{.fault = of_others});
  for (const auto& one : branches) {
    const auto found = done.find(one.number);
    auto answer = found == done.end() ? known_answer(one) : std::optional(found->second);
    if (answer && (!answer->fault || keeps_rejections))
      outcomes[one.number] = to_outcome(*std::move(answer), working_.steps[working_.current].name);
  }
  if (stored_size_bytes(outcomes) > settings().step_size_bytes_max()) outcomes.clear();
  return outcomes;
}

/// Ends a step that returns its timeout, with the responses that have arrived. False if something else is due.
bool supervisor::report_timeout(timestamp due) {
  if (!working_.is_workflow || working_.status != run::status::running || needs_function(working_) ||
      due != working_.step_timeout_at || due == working_.deadline_at ||
      !working_.history[working_.current].plan.returns_faults)
    return false;
  const auto fault =
      to_fault({error_kind::timeout, "step_timeout", "the step timed out"}, working_.steps[working_.current].name);
  auto outcomes = outcomes_so_far(fault);
  if (outcomes.empty()) return false;
  withheld_ = true;
  flush(run::broken{.step = static_cast<std::uint16_t>(working_.current),
                    .fault = fault,
                    .final = true,
                    .refused = {},
                    .retry_after_ms = 0,
                    .outcomes = std::move(outcomes)});
  return true;
}

/// Journals that the open step only waits for other sagas. The run can then leave memory.
void supervisor::await_sagas() {
  if (!working_.is_workflow || working_.status != run::status::running || under_way_ > 0 || flushing_ ||
      !working_.awaited_calls.empty())
    return;
  auto outcomes = storable_outcomes();
  if (!outcomes) return give_up(outcomes.error());
  update_.reset();
  proposal_ = run::await_sagas{open_->waiting(), *std::move(outcomes)};
  flush();
}

}  // namespace bv::sagas
