// What follows from a workflow function's proposal, and how its waits end. A wait needs no supervisor: the command that
// brings the signal, the timer or the plan also ends the step.
#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/overloaded.hpp"
#include "runtime/user_code.hpp"
#include "sagas/engine/dead_letter.hpp"
#include "sagas/engine/decisions/decisions.hpp"
#include "sagas/engine/step_run.hpp"
#include "sagas/engine/workflow/plan.hpp"

namespace bv::sagas::decisions {
namespace {

void park_workflow(const run::state& now, unfolding& out, const error& cause, timestamp at) {
  out.happened(run::parked{to_fault(cause, now.replans ? now.steps[now.current].name : ""), {}, at});
}

bool is_empty_step(const run::plan& plan) {
  return plan.calls.empty() && plan.signals.empty() && plan.until == timestamp{} && plan.callback.empty();
}

void plan_next_step(const run::state& now, unfolding& out, const run::plan_step& next, timestamp at) {
  const bool too_long = now.steps.size() >= workflow_steps_max ||
                        now.history_size_bytes + stored_size_bytes(next.plan) > workflow_history_size_bytes_max;
  if (too_long && !now.replans)
    return park_workflow(now, out,
                         {error_kind::internal, "saga_history_too_long",
                          "one iteration can have " + std::to_string(workflow_steps_max) + " steps and " +
                              std::to_string(workflow_history_size_bytes_max) +
                              " bytes of history; continue with a new input before this step",
                          next.plan.source},
                         at);
  out.happened(run::step_planned{static_cast<std::uint16_t>(now.current), next.name, next.plan, at});
  if (is_empty_step(next.plan)) return end_step(now, out, {}, at);
  end_wait_if_due(now, out, at);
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
    if (auto upgraded = upgraded_input(*current, *newest, input); upgraded && upgraded->size() <= input_size_bytes_max)
      return run::continued{*std::move(upgraded), at, newest->version, newest->owner_signals};
  return run::continued{input, at, current->version, current->owner_signals};
}

/// After a redrive, some calls of the current step may have taken effect. Their bodies and options can be corrected,
/// but the step must stay.
result<void> check_replanned(const run::state& now, const run::proposal& proposal) {
  if (!now.replans || std::holds_alternative<run::report_delay>(proposal)) return {};
  const auto& stored = now.history[now.current].plan;
  const auto* next = std::get_if<run::plan_step>(&proposal);
  if (!next) return failure(divergence(now.current, stored, "ends", {}));
  if (next->plan.signature == stored.signature && next->plan.calls.size() == stored.calls.size()) return {};
  return failure(divergence(now.current, stored, "requests '" + next->plan.signature + "'", next->plan.source));
}

}  // namespace

void end_step(const run::state& now, unfolding& out, std::vector<run::outcome> outcomes, timestamp at) {
  if (outcomes.empty()) outcomes.emplace_back();
  out.happened(run::step_ended{static_cast<std::uint16_t>(now.current), std::move(outcomes),
                               std::max(at, workflow_time(now, now.current))});
}

void end_wait_if_due(const run::state& now, unfolding& out, timestamp at) {
  if (now.status != run::status::running || !is_waiting(now)) return;
  const bool has_limit = now.waits_until != timestamp{};
  const auto signal = std::ranges::find_if(now.signals, [&](const run::signal& pending) {
    return lists(now.awaited_signals, pending.name) && (!has_limit || pending.at <= now.waits_until);
  });
  if (signal != now.signals.end()) return end_step(now, out, {{.body = signal->payload, .name = signal->name}}, at);
  if (has_limit && now.waits_until <= at) end_step(now, out, {}, at);
}

void end_step_with_timeout(const run::state& now, unfolding& out, timestamp at) {
  const auto& record = now.history[now.current];
  const auto& name = now.steps[now.current].name;
  const auto timed_out = to_outcome({.fault = error{error_kind::timeout, "step_timeout", "the step timed out"}}, name);
  auto outcomes = record.outcomes;
  outcomes.resize(std::max<std::size_t>(1, record.plan.calls.size()), timed_out);
  std::ranges::replace_if(outcomes, std::not_fn(is_settled), timed_out);
  for (const auto number : now.awaited_calls) outcomes[number] = timed_out;
  for (const auto& member : now.members)
    if (member.step == now.current && member.branch < record.plan.calls.size())
      outcomes[member.branch] = to_outcome(result_of(to_call(record.plan.calls[member.branch]), member), name);
  end_step(now, out, std::move(outcomes), at);
}

void follow_proposal(const definitions& known, const run::state& now, unfolding& out, const run::proposal& proposal,
                     const runtime::context& ctx) {
  const bool goes_on =
      std::holds_alternative<run::plan_step>(proposal) || std::holds_alternative<run::continue_run>(proposal);
  if (goes_on && !now.point_of_no_return_passed && now.deadline_at != timestamp{} && now.deadline_at <= ctx.now)
    return undo_all(nullptr, now, out, run::cause::deadline, deadline_fault(), ctx.now);
  if (const auto same = check_replanned(now, proposal); !same) return park_workflow(now, out, same.error(), ctx.now);
  const auto title = [&] { return "the input of " + ctx.self.text(); };
  std::visit(overloaded{[&](const run::plan_step& next) { plan_next_step(now, out, next, ctx.now); },
                        [&](const run::return_output& returned) {
                          if (!returned.output.empty()) out.happened(run::returned{returned.output});
                          out.happened(run::completed{now.definition, ctx.now});
                        },
                        [&](const run::continue_run& next) {
                          auto fact = runtime::run_user_code(
                              title, [&] { return next_iteration(known, now, next.input, ctx); });
                          fact ? out.happened(*std::move(fact)) : park_workflow(now, out, fact.error(), ctx.now);
                        },
                        [&](const run::reject_run& rejection) {
                          if (now.point_of_no_return_passed)
                            return out.happened(run::parked{rejection.fault, {}, ctx.now});
                          undo_all(nullptr, now, out, run::cause::failure, rejection.fault, ctx.now);
                        },
                        [&](const run::report_delay& delay) {
                          out.happened(run::delayed{delay.fault, ctx.now});
                        },
                        [&](const run::await_sagas& awaited) {
                          out.happened(run::sagas_awaited{awaited.calls, awaited.outcomes});
                        }},
             proposal);
}

}  // namespace bv::sagas::decisions
