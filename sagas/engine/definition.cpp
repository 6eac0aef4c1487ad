#include "sagas/engine/definition.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "runtime/user_code.hpp"

namespace bv::sagas {

std::optional<bytes> story::answer(step_name step) const {
  for (const auto& one : now_.steps) {
    if (one.name != step.text) continue;
    for (const auto& result : one.results)
      if (!result.empty()) return result;
  }
  return std::nullopt;
}

std::string story::reason() const {
  if (!now_.fault) return {};
  return now_.cause == run::cause::cancel && !now_.fault->message.empty() ? now_.fault->message : now_.fault->code;
}

std::string story::fault_message() const { return now_.fault ? now_.fault->message : std::string(); }

bool story::may_have_begun(step_name step) const {
  const auto found = std::ranges::find(now_.steps, step.text, &run::step::name);
  return found != now_.steps.end() && found->status != run::step_status::pending;
}

bool story::was_rejected(step_name step) const {
  const auto found = std::ranges::find(now_.steps, step.text, &run::step::name);
  return found != now_.steps.end() && !found->refused.empty();
}

definitions::definitions(std::vector<definition> all, saga_settings settings) : settings_(settings) {
  for (auto& one : all) {
    BV_ASSERT(one.steps.empty() == (one.function != nullptr), "a saga has either steps or a function");
    BV_ASSERT(one.version > 0, "versions of a definition count from 1");
    const auto name = one.name;
    const auto version = one.version;
    const bool added = by_name_[name].emplace(version, std::move(one)).second;
    BV_ASSERT(added, "a definition was registered twice");
  }
}

const definition* definitions::find(std::string_view name, std::uint32_t version) const {
  const auto versions = by_name_.find(name);
  if (versions == by_name_.end()) return nullptr;
  if (version == 0) {
    const auto& all = versions->second;
    const auto newest = std::find_if(all.rbegin(), all.rend(), [](const auto& one) { return !one.second.dormant; });
    return newest == all.rend() ? nullptr : &newest->second;
  }
  const auto found = versions->second.find(version);
  return found == versions->second.end() ? nullptr : &found->second;
}

const definition* definitions::find_by_run_id(std::string_view id) const {
  for (auto end = id.rfind('-'); end != std::string_view::npos && end > 0; end = id.rfind('-', end - 1))
    if (const auto* found = find(id.substr(0, end))) return found;
  return nullptr;
}

bool same_entity(const call& one, const call& other) {
  const bool commands = one.to == call::target::entity && other.to == call::target::entity;
  return (commands || (targets_saga(one) && targets_saga(other))) && one.name == other.name && one.id == other.id;
}

namespace {

constexpr std::size_t usual_calls_per_act_max = 3;

/// A saga that was started as a part of this one is cancelled if its step says nothing else.
calls cancel_sagas(const calls& forward, const std::string& reason) {
  calls undone;
  for (const auto& one : forward) {
    auto& undo = undone.emplace_back();
    if (one && one->to == call::target::saga) undo = to_cancel(one->name, one->id, reason);
  }
  return undone;
}

/// Replaces the content of `made`, so that a step's functions can share one list.
result<void> evaluate(const step_function& function, const void* input, const story& so_far, const std::string& step,
                      calls& made) {
  const auto name = [&] { return "step '" + step + "' of saga " + std::string(so_far.saga_id()); };
  made.clear();
  return runtime::run_user_code(name, [&]() -> result<void> {
    function(input, so_far, made);
    for (const auto& one : made) {
      if (one && one->fault && one->fault->kind == error_kind::internal) return failure(*one->fault);
      if (one && one->child != supervision{})
        return failure(error_kind::internal, "saga_step_invalid", "only a workflow can supervise or detach a child");
    }
    return {};
  });
}

std::string in_milliseconds(duration span) { return std::to_string(span / std::chrono::milliseconds{1}) + " ms"; }

}  // namespace

duration default_deadline(const std::vector<step>& steps) {
  constexpr duration sum_max = std::chrono::years{100};  // keeps start + deadline representable
  duration sum{};
  for (const auto& one : steps) {
    if (one.point_of_no_return) break;
    sum += std::clamp(one.timeout, duration::zero(), sum_max - sum);
  }
  return sum < base_deadline ? base_deadline : base_deadline + sum;
}

std::vector<std::string> timeout_warnings(const definition& saga) {
  std::vector<std::string> warnings;
  bool no_return = false;
  for (const auto& one : saga.steps) {
    const auto warn = [&](const std::string& text) {
      warnings.push_back("saga '" + saga.name + "' version " + std::to_string(saga.version) + ", step '" + one.name +
                         "': " + text);
    };
    const bool has_timeout = one.timeout > duration::zero();
    no_return = no_return || one.point_of_no_return;
    if (no_return) {
      if (has_timeout) warn("a timeout has no effect from the point of no return on");
    } else if (saga.deadline > duration::zero() && one.timeout > saga.deadline) {
      warn("its timeout of " + in_milliseconds(one.timeout) + " exceeds the saga's deadline of " +
           in_milliseconds(saga.deadline) + ", at which the saga is compensated; raise or remove the deadline");
    } else if (!one.signal.empty() && !has_timeout && saga.deadline == default_deadline(saga.steps)) {
      warn("it waits for its signal only until the default deadline of " + in_milliseconds(saga.deadline) +
           "; set a timeout or a deadline");
    }
  }
  return warnings;
}

result<void> check_resumable(const definition* saga, const run::state& stored) {
  const auto title = [&] { return "version " + std::to_string(stored.version) + " of '" + stored.definition + "'"; };
  const auto changed = [&](const char* code, const std::string& difference) {
    return failure(error_kind::internal, code,
                   title() + " changed after this run started: " + difference +
                       "; restore its steps, declare the change as a new version, then redrive");
  };
  if (!saga)
    return failure(error_kind::internal, "saga_definition_unknown",
                   "this node does not know " + title() + "; install it, then redrive");
  if (stored.is_workflow)
    return saga->function ? result<void>() : changed("saga_steps_changed", "it was a workflow and is now a step list");
  if (saga->steps.size() != stored.steps.size())
    return changed("saga_definition_unknown", "it had " + std::to_string(stored.steps.size()) + " steps and now has " +
                                                  std::to_string(saga->steps.size()));
  if (saga->starts_parked) return {};
  for (std::size_t i = 0; i < stored.steps.size(); ++i)
    if (saga->steps[i].name != stored.steps[i].name)
      return changed("saga_steps_changed", "step " + std::to_string(i + 1) + " was '" + stored.steps[i].name +
                                               "' and is now '" + saga->steps[i].name + "'");
  return {};
}

result<std::vector<branch>> branches_of(const definition& about, const void* input, std::string_view saga_id,
                                        const run::state& now) {
  const auto& current = about.steps[now.current];
  const auto& progress = now.steps[now.current];
  const bool undoing = now.status == run::status::compensating;
  const story so_far(saga_id, now);
  std::vector<branch> found;
  calls forward;
  forward.reserve(std::min(current.acts.size(), usual_calls_per_act_max));
  std::size_t number = 0;
  for (const auto& act : current.acts) {
    BV_TRY(evaluate(act.forward, input, so_far, progress.name, forward));
    if (number + forward.size() > calls_per_step_max)
      return failure(error_kind::internal, "saga_step_too_wide",
                     "a step makes at most " + std::to_string(calls_per_step_max) + " calls", current.name);
    auto backward = undoing ? cancel_sagas(forward, so_far.reason()) : calls();
    if (undoing && act.backward) BV_TRY(evaluate(act.backward, input, so_far, progress.name, backward));
    auto& asked = undoing ? backward : forward;
    if (found.empty() && !asked.empty() && asked.front()) found.reserve(asked.size() + 2 * (current.acts.size() - 1));
    for (std::size_t i = 0; i < asked.size() && i < forward.size(); ++i) {
      const auto at = static_cast<std::uint16_t>(number + i);
      const bool had_no_effect = std::ranges::find(progress.refused, at) != progress.refused.end();
      const bool is_settled = progress.repairs && std::ranges::count(progress.repairs->settled, at) > 0;
      if (!asked[i] || (undoing && (had_no_effect || is_settled))) continue;
      auto& added = found.emplace_back();
      added.number = at;
      added.tolerated = &act.tolerated;
      added.undoes_there = undoing && forward[i] && same_entity(*forward[i], *asked[i]);
      added.asked = std::move(*asked[i]);
    }
    number += forward.size();
  }
  return found;
}

result<calls> slow_calls_of(const definition& saga, const void* input, std::string_view saga_id,
                            const run::state& now) {
  calls made;
  BV_TRY(evaluate(saga.when_slow, input, story(saga_id, now), "when_slow", made));
  for (const auto& one : made)
    if (one && (one->fault || one->to != call::target::entity))
      return failure(error_kind::internal, "handler_failed", "when_slow can only send commands");
  return made;
}

}  // namespace bv::sagas
