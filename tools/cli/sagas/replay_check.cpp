#include "tools/cli/sagas/replay_check.hpp"

#include <algorithm>
#include <utility>

#include "protocols/rpc/waiting.hpp"
#include "runtime/user_code.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/workflow/compensation.hpp"
#include "sagas/engine/workflow/plan.hpp"
#include "sagas/engine/workflow/replay.hpp"

namespace bv::tools {
namespace {

bool is_compensating_run(const sagas::run::state& state) { return state.cause != sagas::run::cause::none; }

/// Replays one run of a workflow.
struct workflow_replay {
  const sagas::workflow& function;
  const entity_key& key;
  const sagas::saga_input& input;
  const sagas::run::state& state;
  std::chrono::milliseconds timeout;

  /// With `outcomes`, the function also builds the compensations of the step that it requests.
  [[nodiscard]] result<sagas::workflow_decision> decide(const sagas::run::state& seen,
                                                        const std::vector<sagas::run::outcome>* outcomes) const {
    const auto session = function.open(key, input);
    const auto ask = [&](sagas::decision_handler done) {
      outcomes ? session->plan_compensation(seen, *outcomes, std::move(done)) : session->resume(seen, std::move(done));
    };
    return rpc::answer_to<sagas::workflow_decision>(ask, timeout);
  }

  /// The function must request the stored step again, after those before it.
  [[nodiscard]] result<void> check_step(std::uint32_t step) const {
    auto at_step = state;
    at_step.current = step;
    const auto& plan = state.history[step].plan;
    const bool has_outcomes = is_compensating_run(state) && sagas::can_plan_compensations(at_step);
    const auto outcomes = has_outcomes ? sagas::known_outcomes(at_step) : std::vector<sagas::run::outcome>();
    BV_ASSIGN(const auto decision,
              decide(sagas::before_current_step(std::move(at_step)), has_outcomes ? &outcomes : nullptr));
    const auto* requested = std::get_if<sagas::step_request>(&decision);
    if (!requested) return failure(sagas::divergence(step, plan, "ends", {}));
    const auto signature = sagas::signature_of(*requested);
    if (signature == plan.signature && requested->calls.size() == plan.calls.size()) return {};
    return failure(sagas::divergence(step, plan, "requests '" + signature + "'", requested->source));
  }

  [[nodiscard]] result<void> check_forward() const {
    if (state.current < state.history.size()) return check_step(state.current);
    BV_TRY(decide(state, nullptr));
    return {};
  }
};

/// The steps that are still to be compensated, and whose compensations the function has yet to build or to run.
std::vector<std::uint32_t> steps_needing_function(sagas::run::state state) {
  std::vector<std::uint32_t> steps;
  const auto count = std::min<std::size_t>(state.current + 1, state.history.size());
  for (state.current = 0; state.current < count; ++state.current) {
    const auto& compensations = state.history[state.current].plan.compensations;
    if (sagas::lacks_results(state) || sagas::can_plan_compensations(state) ||
        std::ranges::count(compensations, sagas::run::call_kind::code, &sagas::run::stored_call::kind) > 0)
      steps.push_back(state.current);
  }
  return steps;
}

result<void> replay_run(const sagas::definitions& known, const entity_key& key, const sagas::run::state& state,
                        std::chrono::milliseconds timeout) {
  const bool runs_stored_compensations = state.is_workflow && is_compensating_run(state);
  const auto compensated_steps =
      runs_stored_compensations ? steps_needing_function(state) : std::vector<std::uint32_t>();
  if (runs_stored_compensations && compensated_steps.empty()) return {};
  const auto* saga = known.find(state.definition, state.version);
  BV_TRY(sagas::check_resumable(saga, state));
  const auto input = saga->decode_input(state.input);
  if (!input) return failure(error_kind::internal, "saga_input_unreadable", describe(input.error()));
  if (!state.is_workflow) return {};
  const workflow_replay replay{*saga->function, key, *input, state, timeout};
  if (!runs_stored_compensations) return replay.check_forward();
  for (const auto step : compensated_steps) BV_TRY(replay.check_step(step));
  return {};
}

run_break break_of(const error& cause, const sagas::run::state& state) {
  const auto version = "version " + std::to_string(state.version);
  const auto keep = "keep " + version + " as it was, and declare the change as a new version";
  // These messages end with advice for a run that is already parked.
  const auto finding = cause.message.substr(0, cause.message.rfind("; "));
  if (cause.code == "saga_diverged") return {cause.code, finding, keep + ", or guard it with patched()"};
  if (cause.code == "saga_steps_changed") return {cause.code, finding, keep};
  if (cause.code == "saga_definition_unknown")
    return {cause.code, finding, "keep " + version + " as it was until its runs have ended"};
  if (cause.code == "saga_input_unreadable")
    return {cause.code, "the input no longer fits: " + cause.message, keep + ", or make the new fields optional"};
  const auto place = cause.context.empty() ? std::string() : " (" + cause.context + ")";
  return {cause.code, sagas::without_callback_secrets("the function fails: " + cause.message + place),
          "correct the function"};
}

}  // namespace

result<std::optional<run_break>> find_break(const sagas::definitions& known, const entity_key& key,
                                            const sagas::run::state& state, std::chrono::milliseconds timeout) {
  const auto title = [&] { return "the function of saga " + std::string(key.id()); };
  const auto replayed = runtime::run_user_code(title, [&] { return replay_run(known, key, state, timeout); });
  if (replayed) return std::nullopt;
  const auto& cause = replayed.error();
  if (cause.kind != error_kind::unavailable && cause.kind != error_kind::overloaded &&
      cause.kind != error_kind::timeout)
    return break_of(cause, state);
  const auto reason = cause.code == "no_answer" ? "the handler did not respond in time" : cause.message;
  return failure(cause.kind, cause.code,
                 "cannot replay " + std::string(key.id()) + ": " + reason +
                     "; the handler with the new code must run at the URL that the config names");
}

}  // namespace bv::tools
