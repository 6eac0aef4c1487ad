#include "sagas/engine/workflow/compensation.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/mutation.hpp"
#include "sagas/engine/step_run.hpp"
#include "sagas/engine/workflow/plan.hpp"

namespace bv::sagas {
namespace {

/// One call of the step that is being compensated.
class compensated_call {
 public:
  compensated_call(const run::state& state, std::size_t number)
      : state_(state),
        record_(state.history[state.current]),
        step_(state.steps[state.current]),
        number_(static_cast<std::uint16_t>(number)) {}

  [[nodiscard]] bool is_settled_before() const { return std::ranges::count(repairs_of(step_).settled, number_) > 0; }

  [[nodiscard]] bool needs_result() const {
    const auto& compensations = record_.plan.compensations;
    return !compensations.empty() && compensations[number_].needs_result && !is_settled_before();
  }

  /// Nothing if it is unknown.
  [[nodiscard]] std::optional<run::outcome> outcome() const {
    if (const auto* supplied = supplied_outcome(step_, number_)) return *supplied;
    if (was_rejected()) return without_effect();
    if (const auto* member = ended_child()) {
      auto ended = result_of(to_call(stored()), *member);
      return ended.fault || ended.outcome.rejected ? without_effect() : std::move(ended.outcome);
    }
    if (number_ < record_.outcomes.size() && !record_.outcomes[number_].fault) return record_.outcomes[number_];
    return std::nullopt;
  }

  /// What finds out the outcome.
  [[nodiscard]] branch inquiry() const {
    if (must_cancel_child() && !stored().only_starts) return cancellation(number_ | cancel_branch);
    return {static_cast<std::uint16_t>(number_ | repeat_branch), to_call(stored())};
  }

  /// What compensates the call next, if it needs that. A child must end before its own compensation.
  [[nodiscard]] std::optional<branch> compensation() const {
    if (was_rejected() || is_settled_before()) return std::nullopt;
    const auto& compensations = record_.plan.compensations;
    if (compensations.empty() || compensations[number_].kind == run::call_kind::none)
      return must_cancel_child() ? std::optional(cancellation(number_)) : std::nullopt;
    if (must_cancel_child() && !ended_child()) return cancellation(number_ | cancel_branch);
    auto request = to_call(compensations[number_]);
    const bool same_target = same_entity(to_call(stored()), request);
    return branch{number_, std::move(request), nullptr, same_target};
  }

 private:
  static run::outcome without_effect() {
    return {.fault = run::fault{"conflict", "no_effect", "the call had no effect", {}}, .rejected = true};
  }

  [[nodiscard]] const run::stored_call& stored() const { return record_.plan.calls[number_]; }

  [[nodiscard]] bool was_rejected() const {
    return (number_ < record_.outcomes.size() && record_.outcomes[number_].rejected) ||
           std::ranges::count(step_.refused, number_) > 0;
  }

  [[nodiscard]] bool must_cancel_child() const {
    if (stored().kind != run::call_kind::saga || stored().on_parent_end == run::parent_end::abandon) return false;
    const bool succeeded = step_.status == run::step_status::done && !record_.outcomes[number_].fault;
    return stored().only_starts || !succeeded;
  }

  [[nodiscard]] const run::member* ended_child() const {
    const auto found = std::ranges::find_if(state_.members, [&](const run::member& member) {
      return member.step == state_.current &&
             (member.branch == number_ || member.branch == (number_ | cancel_branch | undo_place));
    });
    return found == state_.members.end() ? nullptr : &*found;
  }

  [[nodiscard]] branch cancellation(unsigned branch_number) const {
    return {static_cast<std::uint16_t>(branch_number),
            to_cancel(stored().name, stored().id, story({}, state_).reason()), nullptr, true};
  }

  const run::state& state_;
  const run::step_record& record_;
  const run::step& step_;
  std::uint16_t number_;
};

std::size_t compensations_in_step(const run::state& state) {
  const bool applies = state.status != run::status::running && state.current < state.history.size();
  return applies ? state.history[state.current].plan.compensations.size() : 0;
}

}  // namespace

bool lacks_results(const run::state& state) {
  if (mutated("unknown-result-is-not-compensated")) return false;
  for (std::size_t number = 0; number < compensations_in_step(state); ++number)
    if (const compensated_call subject(state, number); subject.needs_result() && !subject.outcome()) return true;
  return false;
}

bool can_plan_compensations(const run::state& state) {
  for (std::size_t number = 0; number < compensations_in_step(state); ++number) {
    const compensated_call subject(state, number);
    if (const auto outcome = subject.needs_result() ? subject.outcome() : std::nullopt; outcome && !outcome->fault)
      return !lacks_results(state);
  }
  return false;
}

std::vector<run::outcome> known_outcomes(const run::state& state) {
  std::vector<run::outcome> outcomes(state.history[state.current].plan.calls.size());
  for (std::size_t number = 0; number < outcomes.size(); ++number)
    outcomes[number] = compensated_call(state, number).outcome().value_or(unknown_outcome());
  return outcomes;
}

std::vector<branch> compensating_branches(const run::state& state) {
  const bool inquires = lacks_results(state);
  std::vector<branch> branches;
  for (std::size_t number = 0; number < state.history[state.current].plan.calls.size(); ++number) {
    const compensated_call subject(state, number);
    if (inquires && subject.needs_result() && !subject.outcome()) branches.push_back(subject.inquiry());
    if (auto next = inquires ? std::nullopt : subject.compensation()) branches.push_back(*std::move(next));
  }
  return branches;
}

result<run::plan_compensation> merge_compensations(const run::state& state, const run::proposal& fresh) {
  BV_TRY(check_same_step(state, fresh));
  const auto& stored = state.history[state.current].plan;
  auto requested = std::get<run::plan_step>(fresh).plan;
  requested.compensations.resize(stored.calls.size());
  run::plan_compensation merged{stored.compensations, state.replans ? requested.accepted_codes : stored.accepted_codes};
  merged.compensations.resize(stored.calls.size());
  for (std::size_t number = 0; number < stored.calls.size(); ++number) {
    const compensated_call subject(state, number);
    if (state.replans ? subject.is_settled_before() : !subject.needs_result()) continue;
    auto& built = requested.compensations[number];
    if (built.needs_result && !state.replans)
      return failure(error_kind::internal, "saga_step_invalid", "the function did not build a compensation",
                     stored.source);
    merged.compensations[number] = std::move(built);
  }
  return merged;
}

}  // namespace bv::sagas
