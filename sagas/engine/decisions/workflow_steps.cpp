// What follows from a workflow function's proposal, and how its waits end. A wait needs no supervisor: the command that
// brings the signal, the timer or the plan also ends the step.
#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/mutation.hpp"
#include "base/overloaded.hpp"
#include "runtime/user_code.hpp"
#include "sagas/engine/dead_letter.hpp"
#include "sagas/engine/decisions/decisions.hpp"
#include "sagas/engine/step_run.hpp"
#include "sagas/engine/workflow/plan.hpp"

namespace bv::sagas::decisions {
namespace {

void park_workflow(const run::state& now, unfolding& out, const error& cause, timestamp at) {
  out.happened(parked_by(to_fault(cause, now.replans ? now.steps[now.current].name : ""), at));
}

bool is_empty_step(const run::plan& plan) {
  return plan.calls.empty() && plan.signals.empty() && plan.until == timestamp{} && plan.callback.empty();
}

void plan_next_step(const saga_settings& settings, const run::state& now, unfolding& out, const run::plan_step& next,
                    timestamp at) {
  const bool too_long = now.steps.size() >= workflow_steps_max ||
                        now.history_size_bytes + stored_size_bytes(next.plan) > settings.history_size_bytes_max();
  if (too_long && !now.replans)
    return park_workflow(now, out,
                         {error_kind::internal, "saga_history_too_long",
                          "one iteration can have " + std::to_string(workflow_steps_max) + " steps and " +
                              std::to_string(settings.history_size_bytes_max()) +
                              " bytes of history; continue with a new input before this step",
                          next.plan.source},
                         at);
  const bool is_new = !now.replans;
  out.happened(run::step_planned{static_cast<std::uint16_t>(now.current), next.name, next.plan, at});
  if (is_empty_step(next.plan)) return end_step(now, out, {}, at);
  end_wait_if_due(now, out, at, is_new);
}

/// The input as `newer` takes it. The versions may encode the same input differently, so it goes through JSON.
result<bytes> upgraded_input(const definition& current, const definition& newer, const bytes& input) {
  BV_ASSIGN(const auto json, current.input_to_json(input));
  BV_ASSIGN(auto converted, newer.input_from_json(json));
  BV_TRY(newer.decode_input(converted));
  return converted;
}

result<run::continued> next_iteration(const definitions& known, const run::state& now, const bytes& input,
                                      const runtime::context& ctx) {
  if (std::ranges::all_of(now.history, is_empty_step, &run::step_record::plan))
    return failure(error_kind::internal, "saga_loop_without_step",
                   "the function continued without making a call or waiting, so it could loop without end");
  const auto* current = known.find(now.definition, now.version);
  BV_TRY(check_resumable(current, now));
  if (const auto decoded = current->decode_input(input); !decoded)
    return failure(error_kind::invalid, "saga_input_invalid",
                   "the input to continue with is invalid: " + describe(decoded.error()));
  const auto at = std::max(ctx.now, workflow_time(now, now.steps.size()));
  const auto* newest = newest_version(known, now.definition, ctx.known);
  if (newest && newest->version > now.version && newest->function && current->input_to_json && newest->input_from_json)
    if (auto upgraded = upgraded_input(*current, *newest, input);
        upgraded && upgraded->size() <= known.settings().request_size_bytes_max())
      return run::continued{*std::move(upgraded), at, newest->version, newest->owner_signals};
  return run::continued{input, at, current->version, current->owner_signals};
}

/// After a redrive, some calls of the current step may have taken effect. Their bodies and options can be corrected,
/// but the step must stay.
result<void> check_replanned(const run::state& now, const run::proposal& proposal) {
  if (!now.replans || now.status != run::status::running || std::holds_alternative<run::report_delay>(proposal))
    return {};
  return check_same_step(now, proposal);
}

/// One for each call of the current step: its stored result, or else `of_others`.
std::vector<run::outcome> stored_outcomes_or(const run::state& now, const run::outcome& of_others) {
  const auto& record = now.history[now.current];
  auto outcomes = record.outcomes;
  outcomes.resize(record.plan.calls.size(), of_others);
  std::ranges::replace_if(outcomes, std::not_fn(is_settled), of_others);
  for (const auto number : now.awaited_calls) outcomes[number] = of_others;
  for (const auto& member : now.members)
    if (member.step == now.current && member.branch < record.plan.calls.size())
      outcomes[member.branch] =
          to_outcome(result_of(to_call(record.plan.calls[member.branch]), member), name_of_step(now));
  return outcomes;
}

/// A function can end with the fault of a call. It then names that step, which marks the message as not the function's
/// own, so the run's users do not see it.
run::fault with_origin(const run::state& now, run::fault fault) {
  constexpr std::size_t compared_size_bytes = 100;  // a language may have shortened the message
  const auto start = std::string_view(fault.message).substr(0, compared_size_bytes);
  for (const auto& record : now.history)
    for (const auto& outcome : record.outcomes)
      if (outcome.fault && outcome.fault->code == fault.code && !start.empty() &&
          outcome.fault->message.starts_with(start))
        fault.step = outcome.fault->step;
  return fault;
}

/// The last outcome of a race that its calls have decided.
run::outcome race_result(const std::vector<run::outcome>& outcomes) {
  if (const auto winner = std::ranges::find_if(outcomes, wins_race); winner != outcomes.end())
    return {.version = static_cast<std::uint64_t>(winner - outcomes.begin()) + 1};
  const auto failed = std::ranges::find_if(outcomes, [](const auto& outcome) { return outcome.fault.has_value(); });
  if (failed != outcomes.end()) return {.fault = failed->fault};
  return {.fault = fault_of(error_kind::conflict, "race_failed", "no child of the race has completed")};
}

}  // namespace

void end_step(const run::state& now, unfolding& out, std::vector<run::outcome> outcomes, timestamp at) {
  if (outcomes.empty()) outcomes.emplace_back();
  if (const auto& plan = now.history[now.current].plan; plan.race && outcomes.size() == plan.calls.size())
    outcomes.push_back(race_result(outcomes));
  out.happened(run::step_ended{static_cast<std::uint16_t>(now.current), std::move(outcomes),
                               std::max(at, workflow_time(now, now.current))});
}

void end_wait_if_due(const run::state& now, unfolding& out, timestamp at, bool nothing_sent) {
  if (now.status != run::status::running || !is_waiting(now)) return;
  const bool has_limit = now.waits_until != timestamp{};
  const auto signal = std::ranges::find_if(now.signals, [&](const run::signal& pending) {
    return lists(now.awaited_signals, pending.name) && (!has_limit || pending.at <= now.waits_until);
  });
  const bool has_signal = signal != now.signals.end();
  if (!has_signal && (!has_limit || at < now.waits_until)) return;
  std::vector<run::outcome> outcomes;
  if (now.history[now.current].plan.race) {
    auto lost = lost_race(name_of_step(now));
    lost.rejected = nothing_sent || mutated("race-loser-is-not-compensated");
    outcomes = stored_outcomes_or(now, lost);
  }
  outcomes.push_back(has_signal
                         ? run::outcome{.body = signal->payload, .name = signal->name, .request = signal->request}
                         : run::outcome{});
  end_step(now, out, std::move(outcomes), at);
}

void end_step_with_timeout(const run::state& now, unfolding& out, timestamp at) {
  const auto timed_out =
      to_outcome({.fault = error{error_kind::timeout, "step_timeout", "the step timed out"}}, name_of_step(now));
  auto outcomes = stored_outcomes_or(now, timed_out);
  if (outcomes.empty()) outcomes.push_back(timed_out);
  end_step(now, out, std::move(outcomes), at);
}

void follow_proposal(const definitions& known, const run::state& now, unfolding& out, const run::proposal& proposal,
                     const std::optional<run::update>& update, const runtime::context& ctx) {
  const bool goes_on =
      std::holds_alternative<run::plan_step>(proposal) || std::holds_alternative<run::continue_run>(proposal);
  if (goes_on && !now.point_of_no_return_passed && now.deadline_at != timestamp{} && now.deadline_at <= ctx.now)
    return undo_all(nullptr, now, out, run::cause::deadline, deadline_fault(), ctx.now);
  const auto accepted = check_replanned(now, proposal).and_then([&] {
    return update ? apply_update(now, out, *update, ctx.now) : result<void>();
  });
  if (!accepted) return park_workflow(now, out, accepted.error(), ctx.now);
  const auto title = [&] { return "the input of " + ctx.self.text(); };
  std::visit(
      overloaded{[&](const run::plan_step& next) { plan_next_step(known.settings(), now, out, next, ctx.now); },
                 [&](const run::return_output& returned) {
                   if (!returned.output.empty()) out.happened(run::returned{returned.output});
                   out.happened(run::completed{now.definition, ctx.now});
                 },
                 [&](const run::continue_run& next) {
                   auto fact =
                       runtime::run_user_code(title, [&] { return next_iteration(known, now, next.input, ctx); });
                   fact ? out.happened(*std::move(fact)) : park_workflow(now, out, fact.error(), ctx.now);
                 },
                 [&](const run::reject_run& rejection) {
                   if (now.point_of_no_return_passed)
                     return out.happened(parked_by(with_origin(now, rejection.fault), ctx.now));
                   undo_all(nullptr, now, out, run::cause::failure, with_origin(now, rejection.fault), ctx.now);
                 },
                 [&](const run::report_delay& delay) {
                   out.happened(run::delayed{delay.fault, ctx.now});
                 },
                 [&](const run::await_sagas& awaited) {
                   out.happened(run::sagas_awaited{awaited.calls, awaited.outcomes});
                 },
                 [&](const run::plan_compensation& planned) {
                   out.happened(run::compensation_planned{static_cast<std::uint16_t>(now.current),
                                                          planned.compensations, planned.accepted_codes, ctx.now});
                 }},
      proposal);
}

}  // namespace bv::sagas::decisions
