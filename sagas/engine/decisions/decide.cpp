// The decisions of a saga. The supervisor only says what it found out ("these steps are done, that one was
// refused"); what follows from it is decided here, against the committed state and the definition.

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/refusal.hpp"
#include "sagas/engine/decisions/decisions.hpp"
#include "sagas/engine/workflow/plan.hpp"

namespace bv::sagas {
namespace decisions {
namespace {

using run::rejected;

/// The least pause before a workflow repeats a call that this node had no room for.
constexpr duration overload_pause_min = std::chrono::milliseconds{500};

/// While a remote handler is down, the pause is this part of the time since the step began, within these bounds.
constexpr int outage_pause_divisor = 8;
constexpr duration outage_pause_min = std::chrono::seconds{1}, outage_pause_max = std::chrono::seconds{10};

/// Whether the call was not made because its target's handler is down or busy, or its read model is behind. A call that
/// hangs while the handler responds to others has a longer retry hint, and does count as an attempt.
bool waits_for_target(const run::broken& broken) {
  const auto& code = broken.fault.code;
  const bool handler_down =
      code == "handler_unavailable" && std::cmp_less_equal(broken.retry_after_ms, runtime::passing_retry_after_ms);
  return !broken.final && (handler_down || code == "handler_busy" || code == "read_models_behind");
}

/// Grows with time, because no attempts are counted and each pause is journaled.
duration outage_pause(const run::state& now, const runtime::context& when) {
  auto since = std::max(now.started_at, now.iteration_started_at);
  for (const auto& step : now.steps) since = std::max(since, step.finished_at);
  const auto pause = std::clamp((when.now - since) / outage_pause_divisor, outage_pause_min, outage_pause_max);
  return linear_with_jitter(pause, 1, pause).pause_after(1, when.random);
}

/// Stores the results that a workflow's failed step has so far, so that no restart or redrive repeats their calls.
void keep_results(const run::state& now, unfolding& out, const run::broken& broken) {
  if (!now.is_workflow || now.status != run::status::running || !now.awaited_calls.empty()) return;
  if (std::ranges::count_if(broken.outcomes, is_settled) >
      std::ranges::count_if(now.history[now.current].outcomes, is_settled))
    out.happened(run::sagas_awaited{{}, broken.outcomes});
}

bool escalates(const run::state& now, const run::broken& broken) {
  return now.is_workflow && std::ranges::any_of(broken.refused, [&](std::uint16_t number) {
           return now.history[now.current].plan.calls[call_index(number)].on_failure == run::child_failure::escalate;
         });
}

/// `reach` is the last step that can begin before the current one is journaled.
void break_step(const step& step, std::size_t reach, const run::state& now, unfolding& out, const run::broken& broken,
                const runtime::context& when) {
  const bool undoing = now.status == run::status::compensating;
  const auto& policy = undoing ? step.undo_retry : step.retry;
  const auto failures = now.steps[now.current].failed_attempts + 1;
  const auto attempts_max =
      mutated("processor-given-up-early") ? std::min(5U, policy.attempts_max) : policy.attempts_max;
  const duration wished = std::chrono::milliseconds{broken.retry_after_ms};
  if (!undoing && step.waits_out_overload && broken.fault.kind == to_string(error_kind::overloaded)) {
    const auto pause = std::max(policy.pause_after(policy.attempts_max, when.random), wished);
    return out.happened(run::attempt_failed{broken.step, failures - 1, broken.fault, when.now + pause, when.now});
  }
  // The node has not made the call, so this was no attempt.
  const auto& code = broken.fault.code;
  const bool node_busy = !broken.final && (code == "saga_too_many_signals" || code == "saga_restarting" ||
                                           (now.is_workflow && (code == "service_busy" || code == "overloaded")));
  if (node_busy || waits_for_target(broken)) {
    const auto least = node_busy ? overload_pause_min : outage_pause(now, when);
    const auto pause = std::max({policy.pause_after(failures, when.random), wished, least});
    keep_results(now, out, broken);
    return out.happened(run::attempt_failed{broken.step, failures - 1, broken.fault, when.now + pause, when.now});
  }
  const bool pending = !undoing && !step.pending_code.empty() && broken.fault.code == step.pending_code;
  if ((!broken.final || pending) && failures < attempts_max) {
    const auto pause = std::max(policy.pause_after(failures, when.random), wished);
    keep_results(now, out, broken);
    return out.happened(run::attempt_failed{broken.step, failures, broken.fault, when.now + pause, when.now});
  }
  // No call failed: the step's function did, or a payload exceeds a limit.
  const bool code_failed =
      broken.final && broken.refused.empty() && broken.fault.kind == to_string(error_kind::internal);
  if (step.returns_faults && !code_failed)
    return broken.waiting.empty() ? end_step(now, out, broken.outcomes, when.now)
                                  : out.happened(run::sagas_awaited{broken.waiting, broken.outcomes});
  const bool may_turn_back =
      !now.point_of_no_return_passed ||
      (step.compensates_if_rejected && !broken.refused.empty() && !mutated("rejected-capture-parks"));
  const bool stuck = undoing || !may_turn_back || code_failed || escalates(now, broken);
  if (stuck && mutated("parked-letter-lost")) return out.happened(run::discarded{broken.fault.code, when.now});
  if (stuck) keep_results(now, out, broken);
  if (stuck)
    return out.happened(run::parked{broken.fault, broken.refused, when.now, broken.failed,
                                    undoing ? broken.done : std::vector<std::uint16_t>()});
  // Only a rejection proves that the step did not succeed before the run was resumed.
  const bool may_have_run_ahead = broken.resumed && broken.refused.empty();
  const auto from = may_have_run_ahead ? static_cast<std::uint16_t>(reach) : broken.step;
  out.happened(run::compensation_began{run::cause::failure, broken.fault, from, broken.refused, when.now});
}

/// Whether the report continues exactly where the saga is.
bool continues_state(const run::state& now, const run::advance& found) {
  const bool undoing = now.status == run::status::compensating;
  const auto step_count = std::ssize(now.steps);
  std::ptrdiff_t position = now.current;
  for (const auto& done : found.finished) {
    if (done.step != position || position >= step_count) return false;
    position += undoing ? -1 : 1;
  }
  if (found.broken) return found.broken->step == position && (position < step_count || now.is_workflow);
  if (!found.proposal) return true;
  const bool stores_outcomes = std::holds_alternative<run::await_sagas>(*found.proposal);
  const bool plans_compensation = std::holds_alternative<run::plan_compensation>(*found.proposal);
  if (undoing) return now.is_workflow && position >= 0 && (stores_outcomes || plans_compensation);
  const bool within_step = position < step_count && !now.replans;
  return now.is_workflow && !plans_compensation && within_step == stores_outcomes;
}

bool needs_version_after_0_3(const run::advance& found) {
  if (found.update) return true;
  const auto* next = found.proposal ? std::get_if<run::plan_step>(&*found.proposal) : nullptr;
  return next && !fits_version_0_3(next->plan);
}

}  // namespace

void finish_step(const definition* about, const run::state& now, unfolding& out, const run::finished& done,
                 timestamp at) {
  if (now.status == run::status::compensating) {
    out.happened(run::step_undone{done.step, at});
    if (done.step == 0) out.happened(run::compensated{now.cause, at});
    return;
  }
  if (now.is_workflow) {
    if (!done.secret_hash.empty())
      out.happened(run::callback_created{done.secret_hash, now.history[done.step].plan.callback});
    return end_step(now, out, done.outcomes, done.at);
  }
  out.happened(run::step_done{done.step, done.results, next_step(*about, done.step + 1u, at), at});
  if (now.current == about->steps.size()) out.happened(run::completed{now.definition, at});
}

decision on(const definitions& known, run::state& now, const run::advance& found, const runtime::context& about) {
  const bool at_work = now.status == run::status::running || now.status == run::status::compensating;
  if ((now.is_workflow ? now.progress : about.version) != found.based_on || !at_work) return nothing();
  unfolding out(now);
  const auto* chosen = known.find(now.definition, now.version);
  if (!now.is_workflow && !check_resumable(chosen, now)) {
    if (found.broken) out.happened(parked_by(found.broken->fault, about.now));
    return out.take();
  }
  if (!continues_state(now, found)) return nothing();
  if (needs_version_after_0_3(found)) BV_TRY(check_cluster_after_0_3(about.known));
  for (const auto& done : found.finished) finish_step(chosen, now, out, done, about.now);
  if (!found.broken) {
    if (found.proposal) follow_proposal(known, now, out, *found.proposal, found.update, about);
  } else if (needs_function(now)) {
    out.happened(parked_by(found.broken->fault, about.now));
  } else if (now.is_workflow) {
    break_step(options_of_step(now), now.current, now, out, *found.broken, about);
  } else {
    break_step(chosen->steps[now.current], reach_of(*chosen, now.current), now, out, *found.broken, about);
  }
  return out.take();
}

decision on(const definitions& known, run::state& now, const run::cancel& wish, const runtime::context& about) {
  switch (now.status) {
    case run::status::unstarted: return unknown_saga();
    case run::status::compensating: return nothing();
    case run::status::parked: return rejected("saga_parked", "the saga is parked: redrive, compensate or discard it");
    case run::status::running: break;
    default: return failure(ended_error(now, about.now));
  }
  if (now.point_of_no_return_passed)
    return rejected("saga_past_point_of_no_return",
                    "the saga is past its point of no return, at step '" + name_of_step(now) + "'");
  unfolding out(now);
  undo_all(known.find(now.definition, now.version), now, out, run::cause::cancel,
           fault_of(error_kind::conflict, "cancelled", wish.reason, name_of_step(now)), about.now);
  return out.take();
}

decision on(const definitions& known, run::state& now, const run::wake&, const runtime::context& about) {
  const auto due = wake_at(now);
  if (due == timestamp{} || about.now < due) return nothing();
  unfolding out(now);
  if (due == now.waits_until) {
    end_wait_if_due(now, out, about.now);
    return out.take();
  }
  const bool late = due == now.deadline_at && !(now.is_workflow && now.point_of_no_return_passed);
  if (!late && now.is_workflow && now.history[now.current].plan.returns_faults) {
    end_step_with_timeout(now, out, about.now);
    return out.take();
  }
  const bool unsignalled = !now.awaited_signal.empty();
  auto fault = late          ? deadline_fault()
               : unsignalled ? fault_of(error_kind::timeout, "signal_timeout",
                                        "the signal '" + now.awaited_signal + "' did not arrive in time")
                             : fault_of(error_kind::timeout, "step_timeout", "the step timed out");
  fault.step = name_of_step(now);
  undo_all(known.find(now.definition, now.version), now, out, late ? run::cause::deadline : run::cause::failure,
           std::move(fault), about.now);
  return out.take();
}

run::next next_step(const definition& about, std::size_t index, timestamp now) {
  if (index >= about.steps.size()) return {};
  const auto& step = about.steps[index];
  return {step.timeout > duration::zero() ? now + step.timeout : timestamp{}, step.point_of_no_return, step.signal};
}

void undo_all(const definition* about, const run::state& now, unfolding& out, run::cause why, run::fault fault,
              timestamp at, std::vector<std::uint16_t> refused) {
  if (now.steps.empty()) {
    out.happened(run::compensation_began{why, std::move(fault), 0, {}, at});
    return out.happened(run::compensated{why, at});
  }
  const bool ran_ahead = about && !now.is_workflow;
  auto from = std::min<std::size_t>(ran_ahead ? reach_of(*about, now.current) : now.current, now.steps.size() - 1);
  if (mutated("workflow-skips-last-compensation") && now.is_workflow && from > 0) --from;
  out.happened(
      run::compensation_began{why, std::move(fault), static_cast<std::uint16_t>(from), std::move(refused), at});
}

}  // namespace decisions

result<std::vector<run::event>> decide(const definitions& known, run::state& now, const run::command& asked,
                                       const runtime::context& about, saga_input* decoded_input) {
  if (const auto* start = std::get_if<run::start>(&asked))
    return decisions::on(known, now, *start, about, decoded_input);
  const bool was_over = is_over(now.status);
  auto events = std::visit([&](const auto& one) { return decisions::on(known, now, one, about); }, asked);
  if (events && now.repeatable && !was_over)
    if (auto restart = decisions::repetition(known, now, about.now))
      evolve(now, events->emplace_back(*std::move(restart)));
  return events;
}

void on_finished(const definition* about, run::state& now, const run::finished& step, timestamp at) {
  decisions::unfolding out(now, /*keeps_events=*/false);
  decisions::finish_step(about, now, out, step, at);
}

bool needs_journal_before(const definition& about, std::size_t step) {
  return about.journaled == progress::every_step || about.steps[step].point_of_no_return ||
         !about.steps[step].signal.empty();
}

std::size_t reach_of(const definition& about, std::size_t current) {
  if (mutated("undo-from-journaled-step")) return current;
  while (current + 1 < about.steps.size() && !needs_journal_before(about, current + 1)) ++current;
  return current;
}

}  // namespace bv::sagas
