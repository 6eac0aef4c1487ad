// How events change a saga. Kept apart from the decisions because it must go on reading every journal ever written.

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "base/sha256.hpp"
#include "sagas/engine/core.hpp"

namespace bv::sagas {
namespace {

void begin_step(run::state& now, const run::next& next) {
  now.heartbeats.clear();
  now.step_timeout_at = next.timeout_at;
  now.point_of_no_return_passed = now.point_of_no_return_passed || next.point_of_no_return;
  now.awaited_signal = next.awaited_signal;
  now.awaited_signals.clear();
  now.waits_until = {};
  now.awaited_calls.clear();
  now.replans = false;
}

run::step_repairs& edit_repairs(run::step& step) { return step.repairs ? *step.repairs : step.repairs.emplace(); }

/// The stored outcomes of the awaited calls are placeholders, which must not count as results once the wait is over.
void reopen_awaited_calls(run::state& now) {
  for (const auto number : now.awaited_calls) now.history[now.current].outcomes[number] = unknown_outcome();
  now.awaited_calls.clear();
}

void forget_member(run::state& now, std::uint16_t step, std::uint16_t call) {
  std::erase_if(now.members, [&](const auto& member) { return member.step == step && member.branch == call; });
  reopen_awaited_calls(now);
}

/// At the end of an iteration that was not compensated.
void list_children_to_cancel(run::state& now) {
  for (std::size_t step = 0; step < now.history.size(); ++step) {
    const auto& [plan, outcomes] = now.history[step];
    for (std::size_t i = 0; i < plan.calls.size(); ++i) {
      const auto& child = plan.calls[i];
      if (child.on_parent_end != run::parent_end::cancel) continue;
      const bool has_ended = now.steps[step].status == run::step_status::done &&
                             (outcomes[i].rejected || (!outcomes[i].fault && !child.only_starts));
      if (!has_ended) now.children_to_cancel.push_back(saga_id(child.name, child.id));
    }
  }
}

void end(run::state& now, run::status how, timestamp at) {
  now.status = how;
  now.ended_at = at;
  begin_step(now, {});
}

void apply(run::state& now, const run::started& fact) {
  now.definition = fact.definition;
  now.version = fact.version;
  now.input = fact.input;
  now.status = run::status::running;
  now.started_at = fact.at;
  now.deadline_at = fact.deadline_at;
  now.trace = fact.trace;
  now.correlation = fact.correlation;
  now.is_workflow = fact.steps.empty();
  now.iteration_started_at = fact.at;
  now.owner = fact.owner;
  now.parent = fact.parent;
  now.owner_can_read = fact.owner_can_read;
  now.repeatable = fact.repeatable;
  now.may_repeat = fact.repeatable && now.signals.empty();
  if (fact.owner_signals) now.owner_signals = *fact.owner_signals;
  now.early_signals.clear();
  now.has_only_early_signals = false;
  if (fact.follower) now.followers.push_back(*fact.follower);
  now.steps.reserve(fact.steps.size());
  for (const auto& name : fact.steps) now.steps.emplace_back().name = name;
  begin_step(now, fact.next);
}

void apply(run::state& now, const run::restarted& fact) {
  run::state next;
  next.iteration = now.iteration + 1;
  next.restarts = now.restarts + 1;
  next.progress = now.progress;
  next.first_input_hash = sha256(fact.start.input);
  next.signals = std::move(now.signals);
  next.followers = std::move(now.followers);
  next.attributes = std::move(now.attributes);
  next.responses = std::move(now.responses);
  next.children_to_cancel = std::move(now.children_to_cancel);
  now = std::move(next);
  apply(now, fact.start);
}

void apply(run::state& now, const run::step_done& fact) {
  auto& step = now.steps[fact.step];
  step.status = run::step_status::done;
  step.results = fact.results;
  step.finished_at = fact.at;
  step.retry_at = {};
  step.fault.reset();
  std::erase_if(now.members, [&](const auto& member) { return member.step == fact.step; });
  if (!now.awaited_signal.empty()) {
    const auto used = std::ranges::find(now.signals, now.awaited_signal, &run::signal::name);
    if (used != now.signals.end()) now.signals.erase(used);
  }
  now.current = fact.step + 1u;
  begin_step(now, fact.next);
}

void apply(run::state& now, const run::attempt_failed& fact) {
  auto& step = now.steps[fact.step];
  step.failed_attempts = fact.failed_attempts;
  step.retry_at = fact.retry_at;
  step.fault = fact.fault;
}

void apply(run::state& now, const run::compensation_began& fact) {
  now.status = run::status::compensating;
  now.cause = fact.cause;
  now.fault = fact.fault;
  if (!now.awaited_calls.empty() &&
      std::ranges::any_of(now.history[now.current].plan.compensations, &run::stored_call::needs_result))
    reopen_awaited_calls(now);
  now.current = fact.from;
  begin_step(now, {});
  for (auto& step : now.steps) {  // from here on they count the undo's
    step.failed_attempts = 0;
    step.retry_at = {};
  }
  if (now.steps.empty()) return;
  auto& last = now.steps[fact.from];
  last.refused = fact.refused;
  if (fact.cause == run::cause::failure && last.status == run::step_status::pending) {
    last.status = run::step_status::failed;
    last.fault = fact.fault;
  }
}

void apply(run::state& now, const run::step_undone& fact) {
  auto& step = now.steps[fact.step];
  step.status = run::step_status::undone;
  step.finished_at = fact.at;
  step.retry_at = {};
  now.heartbeats.clear();
  if (fact.step > 0) now.current = fact.step - 1u;
}

void apply(run::state& now, const run::completed& fact) {
  now.fault.reset();
  list_children_to_cancel(now);
  end(now, run::status::completed, fact.at);
}

void apply(run::state& now, const run::compensated& fact) {
  end(now, fact.cause == run::cause::cancel ? run::status::cancelled : run::status::compensated, fact.at);
}

void apply(run::state& now, const run::parked& fact) {
  // While it is being undone, `fault` stays the reason why: the undo's commands may quote it and must not change.
  if (now.status == run::status::running) now.fault = fact.fault;
  now.parked_while = now.status;
  now.status = run::status::parked;
  now.replans = false;
  if (now.current >= now.steps.size()) return;
  auto& step = now.steps[now.current];
  step.fault = fact.fault;
  step.renewed.insert(step.renewed.end(), fact.refused.begin(), fact.refused.end());
  if (fact.failed.empty() && fact.done.empty()) return;
  auto& repairs = edit_repairs(step);
  repairs.failed = fact.failed;
  repairs.settled.insert(repairs.settled.end(), fact.done.begin(), fact.done.end());
}

void apply(run::state& now, const run::repaired& fact) {
  if (fact.calls.empty()) return;
  auto& repairs = edit_repairs(now.steps[fact.step]);
  if (!fact.outcome) return void(repairs.settled.insert(repairs.settled.end(), fact.calls.begin(), fact.calls.end()));
  std::erase_if(repairs.supplied, [&](const auto& earlier) { return earlier.call == fact.calls.front(); });
  repairs.supplied.push_back({fact.calls.front(), *fact.outcome});
  forget_member(now, fact.step, fact.calls.front());
}

void apply(run::state& now, const run::redriven& fact) {
  now.status = fact.into;
  if (now.status == run::status::running) now.fault.reset();
  if (now.current >= now.steps.size()) return;
  auto& step = now.steps[now.current];
  step.failed_attempts = 0;
  step.retry_at = {};
  if (step.repairs) step.repairs->failed.clear();
  const bool may_replan = now.status == run::status::running || fact.replans_compensation;
  now.replans = now.is_workflow && may_replan && !now.history[now.current].plan.calls.empty();
}

void apply(run::state& now, const run::discarded& fact) {
  list_children_to_cancel(now);
  end(now, run::status::discarded, fact.at);
}

void apply(run::state& now, const run::signalled& fact) { now.signals.push_back(fact.signal); }
void apply(run::state& now, const run::joined& fact) {
  std::erase_if(now.followers, [&](const auto& known) { return is_superseded(known, fact.follower); });
  now.followers.push_back(fact.follower);
}
void apply(run::state& now, const run::member_ended& fact) { now.members.push_back(fact.member); }
void apply(run::state& now, const run::followers_informed&) {
  for (auto& follower : now.followers) follower.told = true;
}

void apply(run::state& now, const run::step_planned& fact) {
  const auto& plan = fact.plan;
  if (fact.step == now.steps.size()) {
    now.steps.emplace_back();
    now.history.emplace_back();
  } else {
    now.history_size_bytes -= stored_size_bytes(now.history[fact.step].plan);
  }
  now.steps[fact.step].name = fact.name;
  now.history[fact.step].plan = plan;
  now.history_size_bytes += stored_size_bytes(plan);
  now.fault.reset();
  now.replans = false;
  now.point_of_no_return_passed = now.point_of_no_return_passed || plan.point_of_no_return;
  const bool times_out = plan.timeout_ns > 0 && (plan.returns_faults || !now.point_of_no_return_passed);
  now.step_timeout_at = times_out ? fact.at + duration{plan.timeout_ns} : timestamp{};
  now.awaited_signals = plan.signals;
  now.waits_until = plan.until;
}

void apply(run::state& now, const run::step_ended& fact) {
  auto& step = now.steps[fact.step];
  step.status = run::step_status::done;
  step.finished_at = fact.at;
  step.retry_at = {};
  const auto failed =
      std::ranges::find_if(fact.outcomes, [](const auto& outcome) { return outcome.fault.has_value(); });
  step.fault = failed == fact.outcomes.end() ? std::nullopt : failed->fault;
  now.history[fact.step].outcomes = fact.outcomes;
  now.history_size_bytes += stored_size_bytes(fact.outcomes);
  now.members.clear();
  if (!now.awaited_signals.empty() && !mutated("awaited-signal-stays-pending")) {
    const auto used = std::ranges::find_if(now.signals, [&outcome = fact.outcomes.back()](const auto& signal) {
      return signal.name == outcome.name && signal.payload == outcome.body && signal.request == outcome.request;
    });
    if (used != now.signals.end()) now.may_repeat = now.repeatable;
    if (used != now.signals.end()) now.signals.erase(used);
  }
  now.current = fact.step + 1U;
  begin_step(now, {});
}

/// Used URLs go first, then the oldest.
void drop_old_callbacks(std::vector<run::callback>& callbacks) {
  for (const bool only_used : {true, false}) {
    auto surplus = callbacks.size() - std::min(callbacks.size(), callbacks_kept_max);
    std::erase_if(callbacks, [&](const run::callback& callback) {
      if (surplus == 0 || (only_used && callback.payload_hash.empty())) return false;
      --surplus;
      return true;
    });
  }
}

void apply(run::state& now, const run::continued& fact) {
  if (now.iteration == 0) now.first_input_hash = sha256(now.input);
  if (now.repeatable && !std::exchange(now.has_continued, true)) now.start_input = std::move(now.input);
  list_children_to_cancel(now);
  now.patches.clear();
  ++now.iteration;
  now.iteration_started_at = fact.at;
  now.input = fact.input;
  now.version = fact.version;
  now.owner_signals = fact.owner_signals;
  now.steps.clear();
  now.history.clear();
  now.history_size_bytes = 0;
  now.members.clear();
  now.current = 0;
  now.fault.reset();
  now.point_of_no_return_passed = false;
  drop_old_callbacks(now.callbacks);
}

void apply(run::state& now, const run::returned& fact) { now.output = fact.output; }
void apply(run::state& now, const run::delayed& fact) { now.fault = fact.fault; }

void apply(run::state& now, const run::sagas_awaited& fact) {
  now.awaited_calls = fact.calls;
  now.history[now.current].outcomes = fact.outcomes;
}

/// Whether a new URL for this signal replaces the earlier ones: it is the first of its iteration, or the first after a
/// wait that ended without the signal.
bool replaces_callbacks(const run::state& now, const std::string& signal) {
  for (auto step = now.current; step > 0; --step) {
    const auto& [plan, outcomes] = now.history[step - 1];
    if (plan.callback == signal) return false;
    if (std::ranges::find(plan.signals, signal) != plan.signals.end()) return outcomes.back().name != signal;
  }
  return true;
}

/// Also drops the pending signals that these URLs have sent.
void revoke_callbacks(run::state& now, const std::string& signal) {
  std::erase_if(now.signals, [&](const run::signal& pending) {
    if (pending.name != signal) return false;
    return std::ranges::any_of(now.callbacks, [&, hash = sha256(pending.payload)](const run::callback& callback) {
      return callback.signal == signal && callback.payload_hash == hash;
    });
  });
  std::erase_if(now.callbacks, [&](const run::callback& callback) {
    return callback.signal == signal && callback.payload_hash.empty();
  });
}

void apply(run::state& now, const run::callback_created& fact) {
  if (replaces_callbacks(now, fact.signal)) revoke_callbacks(now, fact.signal);
  now.callbacks.push_back({fact.secret_hash, fact.signal, {}});
}

void apply(run::state& now, const run::callback_used& fact) {
  const auto used = std::ranges::find(now.callbacks, fact.secret_hash, &run::callback::secret_hash);
  if (used != now.callbacks.end()) used->payload_hash = fact.payload_hash;
}

void apply(run::state& now, const run::signalled_early& fact) {
  const auto oldest = fact.early.signal.at - early_signal_lifetime;
  std::erase_if(now.early_signals, [&](const auto& early) { return early.signal.at < oldest; });
  now.early_signals.push_back(fact.early);
  now.has_only_early_signals = true;
}

void apply(run::state& now, const run::child_restarted& fact) {
  auto& step = now.steps[fact.step];
  step.fault = fact.fault;
  step.retry_at = std::max(step.retry_at, fact.retry_at);
  step.renewed.push_back(fact.call);
  edit_repairs(step).restarted.push_back(fact.call);
  forget_member(now, fact.step, fact.call);
}

void apply(run::state& now, const run::children_informed& fact) {
  std::erase_if(now.children_to_cancel, [&](const auto& id) { return std::ranges::count(fact.ids, id) > 0; });
}

void apply(run::state& now, const run::compensation_planned& fact) {
  auto& plan = now.history[fact.step].plan;
  plan.compensations = fact.compensations;
  plan.accepted_codes = fact.accepted_codes;
  now.replans = false;
}

void apply(run::state& now, const run::published& fact) { now.published = fact.status; }
void apply(run::state& now, const run::attributes_changed& fact) { now.attributes = fact.attributes; }
void apply(run::state& now, const run::patched& fact) { now.patches.push_back(fact.patch); }

void apply(run::state& now, const run::participant_added& fact) {
  std::erase_if(now.participants, [&](const auto& known) { return known.user == fact.participant.user; });
  now.participants.push_back(fact.participant);
}

/// Keeps twice what one update can add, so that a sender finds its response even if the next update follows at once.
void apply(run::state& now, const run::responded& fact) {
  constexpr std::size_t kept_max = 200, size_bytes_max = std::size_t{128} << 10;
  auto& kept = now.responses;
  kept.push_back(fact.response);
  std::size_t size_bytes = 0;
  for (const auto& response : kept) size_bytes += response.result.size();
  for (; kept.size() > kept_max || size_bytes > size_bytes_max; kept.erase(kept.begin()))
    size_bytes -= kept.front().result.size();
}

void apply(run::state& now, const run::heartbeat_recorded& fact) {
  std::erase_if(now.heartbeats, [&](const auto& earlier) { return earlier.call == fact.heartbeat.call; });
  now.heartbeats.push_back(fact.heartbeat);
}

}  // namespace

void evolve(run::state& now, const run::event& happened) {
  std::visit([&](const auto& fact) { apply(now, fact); }, happened);
  // A stream of signals must not make the supervisor repeat the calls of a step.
  const bool leaves_step =
      std::holds_alternative<run::signalled>(happened) || std::holds_alternative<run::callback_used>(happened) ||
      std::holds_alternative<run::heartbeat_recorded>(happened) || std::holds_alternative<run::joined>(happened);
  if (now.is_workflow && !leaves_step) ++now.progress;
}

}  // namespace bv::sagas
