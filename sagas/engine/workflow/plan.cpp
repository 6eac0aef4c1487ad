#include "sagas/engine/workflow/plan.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/overloaded.hpp"
#include "base/schema/validation.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/dead_letter.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/workflow/replay.hpp"

namespace bv::sagas {
namespace {

constexpr std::array<std::pair<call::target, run::call_kind>, 8> stored_kinds{{
    {call::target::entity, run::call_kind::entity},
    {call::target::service, run::call_kind::service},
    {call::target::saga, run::call_kind::saga},
    {call::target::saga_end, run::call_kind::saga_end},
    {call::target::saga_cancel, run::call_kind::saga_cancel},
    {call::target::http, run::call_kind::http},
    {call::target::query, run::call_kind::query},
    {call::target::state, run::call_kind::state},
}};

/// Keeps every instant that is computed from a stored duration representable.
std::int64_t stored_ns(duration span) {
  return std::clamp<duration>(span, duration::zero(), std::chrono::years{100}).count();
}

result<run::stored_call> to_stored(call asked) {
  if (asked.fault && asked.fault->kind == error_kind::internal) return failure(*asked.fault);
  run::stored_call stored{.name = std::move(asked.name),
                          .id = std::move(asked.id),
                          .body = std::move(asked.body),
                          .body_is_json = asked.body_is_json,
                          .owner = std::move(asked.owner)};
  for (const auto& [target, kind] : stored_kinds)
    if (target == asked.to) stored.kind = kind;
  if (asked.signal) stored.signal = run::signal{std::move(asked.signal->name), std::move(asked.signal->payload), {}};
  if (asked.fault) stored.fault = to_fault(*asked.fault, {});
  return stored;
}

result<void> check_step(const step_request& step) {
  const auto invalid = [&](std::string message) {
    return failure(error_kind::internal, "saga_step_invalid", std::move(message), step.source);
  };
  if (step.calls.size() > calls_per_step_max)
    return failure(error_kind::internal, "saga_step_too_wide",
                   "a step makes at most " + std::to_string(calls_per_step_max) + " calls", step.source);
  if (!step.compensations.empty() && step.compensations.size() != step.calls.size())
    return invalid("a step has no compensations, or one entry for each call");
  const std::array kinds{!step.calls.empty(), !step.signals.empty() || step.until != timestamp{},
                         !step.callback.empty()};
  if (std::ranges::count(kinds, true) > 1) return invalid("a step makes calls, waits or creates a callback URL");
  auto names = step.signals;
  if (!step.callback.empty()) names.push_back(step.callback);
  for (const auto& name : names)
    if (!run::validate(run::receive{name, {}}))
      return invalid("'" + name + "' is not a signal name, which has 1 to 64 letters, digits and . _ -");
  return {};
}

result<run::proposal> propose_step(step_request step) {
  BV_TRY(check_step(step));
  auto name = step.name.empty() ? default_name_of(step) : storable(step.name);
  run::plan plan{.signature = signature_of(step),
                 .source = storable(step.source),
                 .signals = std::move(step.signals),
                 .until = step.until < timestamp{} ? timestamp{1} : step.until,
                 .callback = std::move(step.callback),
                 .returns_faults = step.returns_faults,
                 .point_of_no_return = step.point_of_no_return,
                 .timeout_ns = stored_ns(step.timeout),
                 .attempt_timeout_ns = stored_ns(step.attempt_timeout),
                 .max_concurrency = step.max_concurrency};
  if (const auto& retry = step.retry)
    plan.retry = run::retry{retry->grows == retry_policy::growth::linear, stored_ns(retry->first),
                            stored_ns(retry->longest), std::clamp(retry->jitter, 0.0, 1.0), retry->attempts_max};
  plan.calls.reserve(step.calls.size());
  for (auto& asked : step.calls) {
    BV_ASSIGN(plan.calls.emplace_back(), to_stored(std::move(asked)));
  }
  for (std::size_t i = 0; i < step.compensations.size(); ++i) {
    auto& compensation = step.compensations[i];
    if (!compensation) continue;
    plan.compensations.resize(plan.calls.size());
    BV_ASSIGN(plan.compensations[i], to_stored(*std::move(compensation)));
  }
  if (const auto valid = run::validate(plan); !valid)
    return failure(error_kind::internal, "saga_step_invalid", describe(valid.error()), plan.source);
  if (stored_size_bytes(plan) > workflow_step_size_bytes_max)
    return failure(error_kind::internal, "saga_step_too_large",
                   "the calls and compensations of a step must not exceed " +
                       std::to_string(workflow_step_size_bytes_max) + " bytes in total",
                   plan.source);
  return run::plan_step{std::move(name), std::move(plan)};
}

/// What compensates one call of the current step next, if it needs that. A child must end before its own compensation.
std::optional<branch> compensation_of(const run::state& state, std::uint16_t number) {
  const auto& [plan, outcomes] = state.history[state.current];
  const auto& progress = state.steps[state.current];
  const bool rejected = (number < outcomes.size() && outcomes[number].rejected) ||
                        std::ranges::find(progress.refused, number) != progress.refused.end();
  if (rejected) return std::nullopt;
  const auto& asked = plan.calls[number];
  const bool completed = progress.status == run::step_status::done && !outcomes[number].fault;
  const bool may_be_running = asked.kind == run::call_kind::saga && !completed;
  const auto cancellation = [&](std::uint16_t as) {
    return branch{as, to_cancel(asked.name, asked.id, story({}, state).reason())};
  };
  if (plan.compensations.empty() || plan.compensations[number].kind == run::call_kind::none)
    return may_be_running ? std::optional(cancellation(number)) : std::nullopt;
  const auto first = static_cast<std::uint16_t>(number | cancel_branch);
  const bool has_ended = std::ranges::any_of(state.members, [&](const run::member& member) {
    return member.step == state.current && (member.branch == number || member.branch == (first | undo_place));
  });
  return may_be_running && !has_ended ? cancellation(first) : branch{number, to_call(plan.compensations[number])};
}

}  // namespace

result<run::proposal> to_proposal(workflow_decision decision) {
  using proposed = result<run::proposal>;
  return std::visit(
      overloaded{[](step_request& step) { return propose_step(std::move(step)); },
                 [](workflow_result& returned) -> proposed {
                   if (returned.output.size() <= workflow_output_size_bytes_max && schema::is_utf8(returned.output))
                     return run::return_output{std::move(returned.output)};
                   return failure(error_kind::internal, "saga_output_invalid",
                                  "the output must be UTF-8 of at most " +
                                      std::to_string(workflow_output_size_bytes_max) + " bytes");
                 },
                 [](workflow_continuation& next) -> proposed {
                   if (next.input.size() <= input_size_bytes_max) return run::continue_run{std::move(next.input)};
                   return failure(
                       error_kind::invalid, "saga_input_invalid",
                       "the input to continue with must not exceed " + std::to_string(input_size_bytes_max) + " bytes");
                 },
                 [](workflow_rejection& rejection) -> proposed {
                   if (rejection.code.empty())
                     return failure(error_kind::internal, "handler_failed",
                                    "the code of a rejection must not be empty");
                   return run::reject_run{to_fault({error_kind::conflict, rejection.code, rejection.message}, {})};
                 }},
      decision);
}

call to_call(const run::stored_call& stored) {
  call made{.name = stored.name,
            .id = stored.id,
            .body = stored.body,
            .body_is_json = stored.body_is_json,
            .owner = stored.owner};
  for (const auto& [target, kind] : stored_kinds)
    if (kind == stored.kind) made.to = target;
  if (stored.signal) made.signal = call::named_signal{stored.signal->name, stored.signal->payload};
  if (const auto& fault = stored.fault)
    made.fault = std::make_shared<const error>(error{error_kind_from(fault->kind), fault->code, fault->message});
  return made;
}

step options_of_step(const run::state& state) {
  const auto& plan = state.history[state.current].plan;
  step options;
  if (state.point_of_no_return_passed) options.retry = default_undo_retry;
  if (const auto& retry = plan.retry)
    options.retry = {retry->linear ? retry_policy::growth::linear : retry_policy::growth::exponential,
                     duration{retry->first_ns}, duration{retry->longest_ns}, retry->jitter, retry->attempts_max};
  options.answer_within = duration{plan.attempt_timeout_ns};
  options.at_once_max = plan.max_concurrency;
  options.returns_faults = plan.returns_faults && state.status == run::status::running;
  return options;
}

std::vector<branch> workflow_branches(const run::state& state) {
  const auto& stored = state.history[state.current].plan.calls;
  std::vector<branch> branches;
  branches.reserve(stored.size());
  for (std::size_t i = 0; i < stored.size(); ++i) {
    const auto number = static_cast<std::uint16_t>(i);
    if (state.status == run::status::running) {
      branches.push_back({number, to_call(stored[i])});
    } else if (auto compensation = compensation_of(state, number)) {
      compensation->undoes_there = same_entity(to_call(stored[i]), compensation->asked);
      branches.push_back(*std::move(compensation));
    }
  }
  return branches;
}

error divergence(std::size_t position, const run::plan& stored, const std::string& instead, const std::string& source) {
  const auto at = [](const std::string& line) { return line.empty() ? line : " at " + line; };
  return {error_kind::internal, "saga_diverged",
          without_callback_secrets("step " + std::to_string(position + 1) + " was '" + stored.signature + "'" +
                                   at(stored.source) + ", but the function now " + instead + at(source) +
                                   "; restore the function, declare the change as a new version, then redrive")};
}

}  // namespace bv::sagas
