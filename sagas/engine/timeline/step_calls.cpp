#include "sagas/engine/timeline/step_calls.hpp"

#include <algorithm>

#include "sagas/engine/engine.hpp"
#include "sagas/engine/workflow/plan.hpp"

namespace bv::sagas {
namespace {

/// Removes what the step's functions could not yet see when the step began.
void rewind_to(run::state& state, std::uint32_t step) {
  state.cause = run::cause::none;
  state.fault.reset();
  for (std::size_t index = 0; index < state.steps.size(); ++index) {
    auto& progress = state.steps[index];
    progress.status = index < step ? run::step_status::done : run::step_status::pending;
    progress.refused.clear();
    if (index >= step) progress.results.clear();
  }
}

}  // namespace

/// Copies only the one step, because a history can have megabytes.
std::vector<branch> planned_compensations(const run::state& state, std::uint32_t step,
                                          const std::vector<run::stored_call>& compensations) {
  run::state then{
      .status = run::status::compensating, .steps = {state.steps[step]}, .cause = state.cause, .fault = state.fault};
  then.history = {state.history[step]};
  then.history[0].plan.compensations = compensations;
  if (auto& repairs = then.steps[0].repairs) repairs->settled.clear();
  for (const auto& member : state.members)
    if (member.step == step) then.members.emplace_back(member).step = 0;
  // A child saga is cancelled only if the step had not ended, which a compensated step's status no longer shows.
  const auto& outcomes = then.history[0].outcomes;
  if (std::ranges::any_of(outcomes, [](const run::outcome& one) { return one.name == "completed"; }))
    then.steps[0].status = run::step_status::done;
  return workflow_branches(then);
}

std::vector<branch> planned_calls(const std::vector<run::stored_call>& stored) {
  std::vector<branch> calls;
  calls.reserve(stored.size());
  for (std::size_t number = 0; number < stored.size(); ++number)
    if (stored[number].kind != run::call_kind::none)
      calls.push_back({static_cast<std::uint16_t>(number), to_call(stored[number])});
  return calls;
}

result<std::vector<branch>> calls_of_step(const definitions& known, std::string_view saga_id, const run::state& state,
                                          std::uint32_t step, bool compensation) {
  if (step >= state.steps.size()) return std::vector<branch>{};
  if (state.is_workflow)
    return compensation ? planned_compensations(state, step, state.history[step].plan.compensations)
                        : planned_calls(state.history[step].plan.calls);
  const auto* saga = known.find(state.definition, state.version);
  BV_TRY(check_resumable(saga, state));
  BV_ASSIGN(const auto input, saga->decode_input(state.input));
  auto then = state;
  then.current = step;
  then.status = compensation ? run::status::compensating : run::status::running;
  if (!compensation) rewind_to(then, step);
  return branches_of(*saga, input.get(), saga_id, then);
}

std::vector<run::outcome> outcomes_of(const run::step_done& done) {
  std::vector<run::outcome> outcomes(done.results.size());
  for (std::size_t index = 0; index < outcomes.size(); ++index) outcomes[index].body = done.results[index];
  return outcomes;
}

std::string entity_of(const call& request) {
  if (request.fault) return {};
  if (targets_saga(request)) return std::string(saga_type_name) + "/" + saga_id(request.name, request.id);
  if (request.to == call::target::entity || request.to == call::target::state) return request.name + "/" + request.id;
  return {};
}

}  // namespace bv::sagas
