// What follows from a saga's state.
#include <algorithm>
#include <tuple>

#include "base/mutation.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/workflow/compensation.hpp"

namespace bv::sagas {
namespace {

/// Whether the sagas that the current step waits for decide it: all have ended, a child has failed, or one has
/// won a race.
bool awaited_sagas_decide(const run::state& now) {
  const auto& plan = now.history[now.current].plan;
  std::size_t ended = 0;
  for (const auto& member : now.members) {
    if (member.step != now.current || !std::ranges::binary_search(now.awaited_calls, member.branch)) continue;
    const auto& awaited = plan.calls[member.branch];
    const bool failed = awaited.kind == run::call_kind::saga && member.status != run::status::completed;
    if (failed ? !plan.returns_faults && awaited.on_failure != run::child_failure::proceed : plan.race) return true;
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

bool is_over(run::status status) {
  return status == run::status::completed || status == run::status::compensated || status == run::status::cancelled ||
         status == run::status::discarded;
}

bool is_active(const run::state& now) {
  if (!now.children_to_cancel.empty()) return true;
  if (is_over(now.status))
    return std::ranges::any_of(now.followers, [](const auto& follower) { return !follower.told; });
  if (now.status == run::status::compensating) return true;
  if (now.status != run::status::running) return false;
  if (now.is_workflow) {
    if (is_waiting(now) && now.history[now.current].plan.calls.empty()) return false;
    return now.replans || now.awaited_calls.empty() || awaited_sagas_decide(now);
  }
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
  if (!now.is_workflow) return false;
  if (now.status == run::status::compensating) return now.replans || can_plan_compensations(now);
  return now.status == run::status::running && (now.current == now.steps.size() || now.replans);
}

bool is_waiting(const run::state& now) { return !now.awaited_signals.empty() || now.waits_until != timestamp{}; }

timestamp workflow_time(const run::state& now, std::size_t ended_steps) {
  return ended_steps == 0 ? now.iteration_started_at : now.steps[ended_steps - 1].finished_at;
}

bool is_superseded(const run::follower& known, const run::follower& joining) {
  return known.told || (known.saga == joining.saga && (known.branch & undo_place) == 0 &&
                        std::tie(known.iteration, known.step, known.restarts) <
                            std::tuple(joining.iteration, joining.step,
                                       known.branch == joining.branch ? joining.restarts : std::uint16_t{0}));
}

const run::step_repairs& repairs_of(const run::step& step) {
  static const run::step_repairs none;
  return step.repairs ? *step.repairs : none;
}

std::uint16_t restarts_of(const run::step& step, std::uint16_t call) {
  return static_cast<std::uint16_t>(std::ranges::count(repairs_of(step).restarted, call));
}

const run::outcome* supplied_outcome(const run::step& step, std::uint16_t call) {
  for (const auto& supplied : repairs_of(step).supplied)
    if (supplied.call == call) return &supplied.outcome;
  return nullptr;
}

run::outcome unknown_outcome() {
  return {.fault = run::fault{"timeout", "outcome_unknown", "the call has no result yet", {}}};
}

std::size_t stored_size_bytes(const run::plan& plan) {
  auto size = 2 * struct_overhead_bytes + plan.signature.size() + plan.source.size() + plan.callback.size();
  for (const auto* names : {&plan.signals, &plan.accepted_codes})
    for (const auto& name : *names) size += element_overhead_bytes + name.size();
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
