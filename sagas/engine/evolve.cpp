// How events change a saga. Kept apart from the decisions because it must go on reading every journal ever written.

#include <algorithm>
#include <tuple>

#include "base/mutation.hpp"
#include "base/sha256.hpp"
#include "sagas/engine/core.hpp"

namespace bv::sagas {
namespace {

void begin_step(run::state& now, const run::next& next) {
  now.step_timeout_at = next.timeout_at;
  now.point_of_no_return_passed = now.point_of_no_return_passed || next.point_of_no_return;
  now.awaited_signal = next.awaited_signal;
  now.awaited_signals.clear();
  now.waits_until = {};
  now.awaited_calls.clear();
  now.replans = false;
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
  if (fact.owner_signals) now.owner_signals = *fact.owner_signals;
  now.early_signals.clear();
  now.has_only_early_signals = false;
  if (fact.follower) now.followers.push_back(*fact.follower);
  now.steps.reserve(fact.steps.size());
  for (const auto& name : fact.steps) now.steps.emplace_back().name = name;
  begin_step(now, fact.next);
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
  if (fact.step > 0) now.current = fact.step - 1u;
}

void apply(run::state& now, const run::completed& fact) {
  now.fault.reset();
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
}

void apply(run::state& now, const run::redriven& fact) {
  now.status = fact.into;
  if (now.status == run::status::running) now.fault.reset();
  if (now.current >= now.steps.size()) return;
  auto& step = now.steps[now.current];
  step.failed_attempts = 0;
  step.retry_at = {};
  now.replans = now.is_workflow && now.status == run::status::running && !now.history[now.current].plan.calls.empty();
}

void apply(run::state& now, const run::discarded& fact) { end(now, run::status::discarded, fact.at); }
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
    const auto used = std::ranges::find_if(now.signals, [&outcome = fact.outcomes.front()](const auto& signal) {
      return signal.name == outcome.name && signal.payload == outcome.body;
    });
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
    if (std::ranges::find(plan.signals, signal) != plan.signals.end()) return outcomes.front().name != signal;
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

/// Whether the sagas that the current step waits for decide it: all have ended, or a child has failed.
bool awaited_sagas_decide(const run::state& now) {
  const auto& plan = now.history[now.current].plan;
  std::size_t ended = 0;
  for (const auto& member : now.members) {
    if (member.step != now.current || !std::ranges::binary_search(now.awaited_calls, member.branch)) continue;
    const bool failed =
        plan.calls[member.branch].kind == run::call_kind::saga && member.status != run::status::completed;
    if (failed && !plan.returns_faults) return true;
    ++ended;
  }
  return ended == now.awaited_calls.size();
}

void append_number(std::string& text, std::uint64_t number, char suffix) {
  if (number < 10)
    text.push_back(static_cast<char>('0' + number));
  else
    text += std::to_string(number);
  text.push_back(suffix);
}

/// 0 means never.
timestamp earlier_of(timestamp first, timestamp second) {
  return first == timestamp{} || second == timestamp{} ? std::max(first, second) : std::min(first, second);
}

/// Covers the pointers and the padding of a struct, and of one of its list elements.
constexpr std::size_t struct_overhead_bytes = 128, element_overhead_bytes = 16;

std::size_t fault_size_bytes(const std::optional<run::fault>& fault) {
  return fault ? struct_overhead_bytes + fault->code.size() + fault->message.size() + fault->step.size() : 0;
}

}  // namespace

void evolve(run::state& now, const run::event& happened) {
  std::visit([&](const auto& fact) { apply(now, fact); }, happened);
  // A stream of signals must not make the supervisor repeat the calls of a step.
  const bool leaves_step = std::holds_alternative<run::signalled>(happened) ||
                           std::holds_alternative<run::callback_used>(happened) ||
                           std::holds_alternative<run::joined>(happened);
  if (now.is_workflow && !leaves_step) ++now.progress;
}

bool is_over(run::status status) {
  return status == run::status::completed || status == run::status::compensated || status == run::status::cancelled ||
         status == run::status::discarded;
}

bool is_active(const run::state& now) {
  if (is_over(now.status))
    return std::ranges::any_of(now.followers, [](const auto& follower) { return !follower.told; });
  if (now.status == run::status::compensating) return true;
  if (now.status != run::status::running) return false;
  if (now.is_workflow)
    return !is_waiting(now) && (now.replans || now.awaited_calls.empty() || awaited_sagas_decide(now));
  // What waits for a signal needs no memory meanwhile: the signal, or the timer, brings it back.
  return now.awaited_signal.empty() ||
         std::ranges::find(now.signals, now.awaited_signal, &run::signal::name) != now.signals.end();
}

timestamp wake_at(const run::state& now) {
  const bool stands = now.point_of_no_return_passed && !mutated("deadline-past-point-of-no-return");
  if (now.status != run::status::running || (stands && !now.is_workflow)) return {};
  const auto wait_end = mutated("sleep-without-timer") ? timestamp{} : now.waits_until;
  return earlier_of(earlier_of(stands ? timestamp{} : now.deadline_at, now.step_timeout_at), wait_end);
}

bool needs_function(const run::state& now) {
  return now.is_workflow && now.status == run::status::running && (now.current == now.steps.size() || now.replans);
}

bool is_waiting(const run::state& now) { return !now.awaited_signals.empty() || now.waits_until != timestamp{}; }

timestamp workflow_time(const run::state& now, std::size_t ended_steps) {
  return ended_steps == 0 ? now.iteration_started_at : now.steps[ended_steps - 1].finished_at;
}

bool is_superseded(const run::follower& known, const run::follower& joining) {
  return known.told || (known.saga == joining.saga && (known.branch & undo_place) == 0 &&
                        std::tie(known.iteration, known.step) < std::tie(joining.iteration, joining.step));
}

std::size_t stored_size_bytes(const run::plan& plan) {
  auto size = 2 * struct_overhead_bytes + plan.signature.size() + plan.source.size() + plan.callback.size();
  for (const auto& signal : plan.signals) size += element_overhead_bytes + signal.size();
  for (const auto* list : {&plan.calls, &plan.compensations})
    for (const auto& stored : *list) {
      size += struct_overhead_bytes + stored.name.size() + stored.id.size() + stored.body.size();
      size += fault_size_bytes(stored.fault) + (stored.owner ? stored.owner->size() : 0);
      if (stored.signal) size += struct_overhead_bytes + stored.signal->name.size() + stored.signal->payload.size();
    }
  return size;
}

std::size_t stored_size_bytes(const run::outcome& outcome) {
  auto size = struct_overhead_bytes + outcome.body.size() + outcome.name.size() + fault_size_bytes(outcome.fault);
  for (const auto& event : outcome.events) size += element_overhead_bytes + event.size();
  return size;
}

std::size_t stored_size_bytes(const std::vector<run::outcome>& outcomes) {
  std::size_t size = 0;
  for (const auto& outcome : outcomes) size += stored_size_bytes(outcome);
  return size;
}

std::string call_id(std::string_view saga, const run::state& now, std::size_t step, std::uint16_t branch,
                    bool compensation, std::string_view own_id) {
  constexpr std::size_t usual_suffix_size = 16;
  std::string id(own_id);
  if (id.empty()) {
    id.reserve(saga.size() + usual_suffix_size);
    id.append(saga).push_back('#');
    if (now.iteration > 0 && !mutated("call-id-without-iteration")) append_number(id, now.iteration, ':');
    append_number(id, step, '.');
    append_number(id, branch, compensation ? 'u' : 'a');
  }
  const auto renewals = step < now.steps.size() ? std::ranges::count(now.steps[step].renewed, branch) : 0;
  if (renewals > 0) id += "." + std::to_string(renewals);
  return id;
}

}  // namespace bv::sagas
