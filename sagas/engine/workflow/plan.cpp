#include "sagas/engine/workflow/plan.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/overloaded.hpp"
#include "base/schema/validation.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/dead_letter.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/workflow/compensation.hpp"
#include "sagas/engine/workflow/replay.hpp"

namespace bv::sagas {
namespace {

constexpr std::array<std::pair<call::target, run::call_kind>, 9> stored_kinds{{
    {call::target::entity, run::call_kind::entity},
    {call::target::service, run::call_kind::service},
    {call::target::saga, run::call_kind::saga},
    {call::target::saga_end, run::call_kind::saga_end},
    {call::target::saga_cancel, run::call_kind::saga_cancel},
    {call::target::http, run::call_kind::http},
    {call::target::query, run::call_kind::query},
    {call::target::state, run::call_kind::state},
    {call::target::code, run::call_kind::code},
}};

static_assert(static_cast<int>(child_failure::escalate) == static_cast<int>(run::child_failure::escalate) &&
              static_cast<int>(parent_end::abandon) == static_cast<int>(run::parent_end::abandon));

constexpr std::size_t participant_size_bytes_max = 1024;  // as for an owner

/// Keeps every instant that is computed from a stored duration representable.
std::int64_t stored_ns(duration span) {
  return std::clamp<duration>(span, duration::zero(), std::chrono::years{100}).count();
}

result<run::stored_call> to_stored(call asked) {
  if (asked.fault && asked.fault->kind == error_kind::internal) return failure(*asked.fault);
  if (asked.needs_result) return run::stored_call{.needs_result = true};
  run::stored_call stored{.name = std::move(asked.name),
                          .id = std::move(asked.id),
                          .body = std::move(asked.body),
                          .body_is_json = asked.body_is_json,
                          .owner = std::move(asked.owner),
                          .restarts_max = asked.child.restarts_max,
                          .on_failure = static_cast<run::child_failure>(asked.child.on_failure),
                          .on_parent_end = static_cast<run::parent_end>(asked.child.on_parent_end),
                          .only_starts = !asked.child.waits};
  for (const auto& [target, kind] : stored_kinds)
    if (target == asked.to) stored.kind = kind;
  if (asked.signal) stored.signal = run::signal{std::move(asked.signal->name), std::move(asked.signal->payload), {}};
  if (asked.fault) stored.fault = to_fault(*asked.fault, {});
  return stored;
}

/// Empty if nothing is wrong.
std::string supervision_mistake(const call& asked, bool is_compensation) {
  const auto& child = asked.child;
  if (child == supervision{}) return {};
  if (asked.to != call::target::saga) return "only the start of a child can be supervised";
  if (child.restarts_max > child_restarts_max)
    return "a child can be restarted at most " + std::to_string(child_restarts_max) + " times";
  const bool handles_failure = child.restarts_max > 0 || child.on_failure != child_failure::compensate;
  if (handles_failure && !child.waits)
    return "a run handles a child's failure only while it waits for it; start it without restarts or a failure policy, "
           "and give them to a later call that waits for the same ID";
  if (is_compensation && (handles_failure || child.on_parent_end == parent_end::cancel))
    return "a child that a compensation starts cannot be supervised";
  return {};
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
  if (step.race && (step.calls.empty() || !step.callback.empty())) return invalid("a race needs at least one call");
  if (!step.race && std::ranges::count(kinds, true) > 1)
    return invalid("a step makes calls, waits or creates a callback URL");
  for (const auto& asked : step.calls)
    if (auto mistake = supervision_mistake(asked, false); !mistake.empty()) return invalid(std::move(mistake));
  for (const auto& asked : step.compensations)
    if (auto mistake = asked ? supervision_mistake(*asked, true) : ""; !mistake.empty())
      return invalid(std::move(mistake));
  auto names = step.signals;
  if (!step.callback.empty()) names.push_back(step.callback);
  for (const auto& name : names)
    if (!run::validate(run::receive{name, {}}))
      return invalid("'" + name + "' is not a signal name, which has 1 to 64 letters, digits and . _ -");
  return {};
}

result<run::proposal> propose_step(step_request step, const saga_settings& settings) {
  BV_TRY(check_step(step));
  auto name = step.name.empty() ? default_name_of(step) : storable(step.name);
  run::plan plan{.signature = signature_of(step),
                 .source = storable(step.source),
                 .signals = std::move(step.signals),
                 .until = step.until < timestamp{} ? timestamp{1} : step.until,
                 .callback = std::move(step.callback),
                 .returns_faults = step.returns_faults || step.race,
                 .point_of_no_return = step.point_of_no_return,
                 .timeout_ns = stored_ns(step.timeout),
                 .attempt_timeout_ns = stored_ns(step.attempt_timeout),
                 .max_concurrency = step.max_concurrency,
                 .race = step.race,
                 .accepted_codes = std::move(step.accepted_codes),
                 .heartbeat_timeout_ns = stored_ns(step.heartbeat_timeout)};
  if (const auto& retry = step.retry)
    plan.retry = run::retry{retry->grows == retry_policy::growth::linear, stored_ns(retry->first),
                            stored_ns(retry->longest), std::clamp(retry->jitter, 0.0, 1.0), retry->attempts_max};
  plan.calls.reserve(step.calls.size());
  for (auto& asked : step.calls) {
    if (plan.returns_faults) asked.child.on_failure = child_failure::compensate;  // the function gets the failure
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
  if (stored_size_bytes(plan) > settings.step_size_bytes_max())
    return failure(error_kind::internal, "saga_step_too_large",
                   "the calls and compensations of a step must not exceed " +
                       std::to_string(settings.step_size_bytes_max()) + " bytes in total" + raise_limit_hint,
                   plan.source);
  return run::plan_step{std::move(name), std::move(plan)};
}

bool is_attribute_name(std::string_view name) { return run::validate(run::receive{std::string(name), {}}).has_value(); }

/// Empty if nothing is wrong.
std::string update_mistake(const run::update& update) {
  const auto at_most = [](const char* what, std::size_t limit, const char* unit) {
    return std::string(what) + " at most " + std::to_string(limit) + " " + unit;
  };
  if (update.status && update.status->size() > published_size_bytes_max)
    return at_most("a published status has", published_size_bytes_max, "bytes");
  for (const auto& [name, value] : update.attributes) {
    if (!is_attribute_name(name)) return "an attribute's name has 1 to 64 letters, digits and . _ -";
    if (value.size() > attribute_value_size_bytes_max)
      return at_most(("the attribute '" + name + "' has").c_str(), attribute_value_size_bytes_max, "bytes");
  }
  for (const auto& [user, signals] : update.participants) {
    if (user.empty() || user.size() > participant_size_bytes_max)
      return at_most("a participant must be a user's ID of", participant_size_bytes_max, "bytes");
    if (signals.size() > signals_max || !std::ranges::all_of(signals, is_attribute_name))
      return at_most("a participant has", signals_max, "signals, whose names have 1 to 64 letters, digits and . _ -");
  }
  std::size_t size_bytes = 0;
  for (const auto& response : update.responses) {
    if (response.result.size() > published_size_bytes_max)
      return at_most("a signal's result has", published_size_bytes_max, "bytes");
    if (response.fault && response.fault->code.empty()) return "the code of a rejection must not be empty";
    size_bytes += response.result.size();
  }
  if (update.responses.size() > responses_max)
    return at_most("between two steps there are", responses_max, "responses");
  if (size_bytes > responses_size_bytes_max)
    return at_most("the responses between two steps have", responses_size_bytes_max, "bytes in total");
  if (!std::ranges::all_of(update.patches, is_attribute_name))
    return "a patch's name has 1 to 64 letters, digits and . _ -";
  const auto valid = run::validate(update);
  return valid ? "" : describe(valid.error());
}

}  // namespace

result<run::proposal> to_proposal(workflow_decision decision, const saga_settings& settings) {
  using proposed = result<run::proposal>;
  return std::visit(
      overloaded{[&](step_request& step) { return propose_step(std::move(step), settings); },
                 [&](workflow_result& returned) -> proposed {
                   if (returned.output.size() <= settings.response_size_bytes_max() && schema::is_utf8(returned.output))
                     return run::return_output{std::move(returned.output)};
                   return failure(error_kind::internal, "saga_output_invalid",
                                  "the output must be UTF-8 of at most " +
                                      std::to_string(settings.response_size_bytes_max()) + " bytes" + raise_limit_hint);
                 },
                 [&](workflow_continuation& next) -> proposed {
                   if (next.input.size() <= settings.request_size_bytes_max())
                     return run::continue_run{std::move(next.input)};
                   return failure(error_kind::invalid, "saga_input_invalid",
                                  "the input to continue with must not exceed " +
                                      std::to_string(settings.request_size_bytes_max()) + " bytes");
                 },
                 [](workflow_rejection& rejection) -> proposed {
                   if (rejection.code.empty())
                     return failure(error_kind::internal, "handler_failed",
                                    "the code of a rejection must not be empty");
                   return run::reject_run{to_fault({error_kind::conflict, rejection.code, rejection.message}, {})};
                 }},
      decision);
}

result<std::optional<run::update>> take_update(workflow_decision& decision) {
  auto& update = std::visit([](auto& chosen) -> run::update& { return chosen.update; }, decision);
  if (update == run::update{}) return std::nullopt;
  for (auto& response : update.responses)
    if (auto& fault = response.fault) fault = to_fault({error_kind::conflict, fault->code, fault->message}, {});
  if (auto mistake = update_mistake(update); !mistake.empty())
    return failure(error_kind::internal, "saga_update_invalid", storable(mistake));
  return std::exchange(update, {});
}

bool fits_version_0_3(const run::plan& plan) {
  const auto fits = [](const run::stored_call& stored) {
    return stored.kind != run::call_kind::code && !stored.needs_result && !stored.only_starts &&
           stored.restarts_max == 0 && stored.on_failure == run::child_failure::compensate &&
           stored.on_parent_end == run::parent_end::cancel_if_compensated;
  };
  return !plan.race && plan.accepted_codes.empty() && std::ranges::all_of(plan.calls, fits) &&
         std::ranges::all_of(plan.compensations, fits);
}

call to_call(const run::stored_call& stored) {
  call made{.name = stored.name,
            .id = stored.id,
            .body = stored.body,
            .body_is_json = stored.body_is_json,
            .owner = stored.owner,
            .child = {stored.restarts_max, static_cast<child_failure>(stored.on_failure),
                      static_cast<parent_end>(stored.on_parent_end), !stored.only_starts}};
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
  options.is_race = plan.race && state.status == run::status::running;
  if (!plan.accepted_codes.empty())
    options.acts.push_back({{}, {}, {plan.accepted_codes.begin(), plan.accepted_codes.end()}});
  return options;
}

std::vector<branch> workflow_branches(const run::state& state) {
  if (state.status != run::status::running) return compensating_branches(state);
  const auto& stored = state.history[state.current].plan.calls;
  std::vector<branch> branches;
  branches.reserve(stored.size());
  for (std::size_t i = 0; i < stored.size(); ++i)
    branches.push_back({static_cast<std::uint16_t>(i), to_call(stored[i])});
  return branches;
}

result<void> check_same_step(const run::state& state, const run::proposal& proposal) {
  const auto& stored = state.history[state.current].plan;
  const auto* next = std::get_if<run::plan_step>(&proposal);
  if (!next) return failure(divergence(state.current, stored, "ends", {}));
  if (next->plan.signature == stored.signature && next->plan.calls.size() == stored.calls.size()) return {};
  return failure(divergence(state.current, stored, "requests '" + next->plan.signature + "'", next->plan.source));
}

error divergence(std::size_t position, const run::plan& stored, const std::string& instead, const std::string& source) {
  const auto at = [](const std::string& line) { return line.empty() ? line : " at " + line; };
  return {error_kind::internal, "saga_diverged",
          without_callback_secrets("step " + std::to_string(position + 1) + " was '" + stored.signature + "'" +
                                   at(stored.source) + ", but the function now " + instead + at(source) +
                                   "; restore the function, declare the change as a new version, then redrive")};
}

}  // namespace bv::sagas
