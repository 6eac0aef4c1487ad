// What an operator can do with a parked run.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/schema/json/json_tape.hpp"
#include "runtime/user_code.hpp"
#include "sagas/engine/decisions/decisions.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/workflow/compensation.hpp"
#include "sagas/engine/workflow/plan.hpp"

namespace bv::sagas::decisions {
namespace {

/// Such a wait has no time limit and never parks the run, so only an operator can end a cycle of them.
bool compensation_awaits_saga(const run::state& now) {
  return now.is_workflow && now.status == run::status::compensating &&
         std::ranges::any_of(workflow_branches(now), awaits_saga, &branch::asked);
}

tl::unexpected<error> unfit_repair(std::string message) {
  return run::rejected("saga_repair_invalid", std::move(message));
}

result<void> check_repairable(const definitions& known, const run::state& now, const runtime::context& ctx) {
  if (now.status == run::status::unstarted) return unknown_saga();
  if (now.status != run::status::parked) return run::rejected("saga_not_parked", "only a parked saga can be repaired");
  if (const auto* saga = known.find(now.definition, now.version); saga && saga->starts_parked)
    return unfit_repair("this is the dead letter of an event: redrive or discard it");
  return check_cluster_after_0_3(ctx.known);
}

run::repaired repair_record(run::repair_kind kind, const run::state& now, const std::string& reason,
                            const runtime::context& ctx) {
  return {.kind = kind,
          .step = static_cast<std::uint16_t>(now.current),
          .calls = {},
          .reason = reason,
          .by = std::string(ctx.principal),
          .at = ctx.now};
}

/// The calls of the parked step that can be given a result.
result<std::vector<branch>> suppliable_calls(const definitions& known, const run::state& now,
                                             const runtime::context& ctx) {
  if (now.parked_while == run::status::compensating) {
    if (lacks_results(now)) return compensating_branches(now);
    return unfit_repair("the run is parked in a compensation, which has no result: redrive or skip it");
  }
  if (now.current >= now.steps.size())
    return unfit_repair("the function has failed, not a call: correct it and redrive");
  if (const auto& fault = now.steps[now.current].fault; fault && fault->code == "saga_diverged")
    return unfit_repair("the function no longer requests this step: restore it for this run's version, and redrive");
  std::vector<branch> calls;
  if (now.is_workflow) {
    for (const auto& stored : now.history[now.current].plan.calls)
      calls.push_back({static_cast<std::uint16_t>(calls.size()), to_call(stored)});
    return calls;
  }
  const auto* saga = known.find(now.definition, now.version);
  auto built =
      check_resumable(saga, now)
          .and_then([&] { return saga->decode_input(now.input); })
          .and_then([&](const saga_input& input) { return branches_of(*saga, input.get(), ctx.self.id(), now); });
  if (built) return built;
  return unfit_repair("the step cannot build its calls, so correct it and redrive: " + describe(built.error()));
}

/// `position` counts from 1; 0 is the only call that has failed, or the only call.
result<branch> chosen_call(std::vector<branch> calls, const run::step& step, std::uint16_t position) {
  const auto& failed = repairs_of(step).failed;
  std::erase_if(calls, [&](const branch& candidate) {
    const auto index = call_index(candidate.number);
    return (position != 0 && index + 1 != position) || (!failed.empty() && !lists(failed, index));
  });
  if (calls.size() == 1) return std::move(calls.front());
  if (calls.empty()) return unfit_repair("the step '" + step.name + "' has no such failed call");
  std::string positions;
  for (const auto& candidate : calls)
    positions += (positions.empty() ? "" : ", ") + std::to_string(call_index(candidate.number) + 1);
  return unfit_repair("the step '" + step.name + "' has several failed calls; name one of " + positions);
}

result<run::outcome> supplied_as_outcome(const call& asked, const std::string& json) {
  if (const auto parsed = schema::json_tape::parse(json.empty() ? "null" : json); !parsed)
    return unfit_repair("the result must be JSON: " + parsed.error().message);
  if (json.empty() && (asked.to == call::target::http || asked.to == call::target::code))
    return unfit_repair("the function may read this call's result, so supply one as JSON, such as {} or null");
  constexpr std::uint16_t status_ok = 200;
  switch (asked.to) {
    case call::target::http:
      return run::outcome{.body = encode(http_response{status_ok, {{"content-type", "application/json"}}, json})};
    case call::target::code: return run::outcome{.body = json};
    case call::target::saga:
    case call::target::saga_end:
    case call::target::saga_cancel: return run::outcome{.body = json, .name = "completed"};
    case call::target::entity:
    case call::target::service:
      if (!json.empty()) return unfit_repair("the result of a command or of a C++ service is not JSON: supply none");
      return run::outcome{.events_unavailable = asked.to == call::target::entity};
    case call::target::query:
    case call::target::state: break;
  }
  return unfit_repair("a query or a state cannot be supplied: redrive the run to read it again");
}

}  // namespace

decision on(const definitions& known, run::state& now, const run::redrive& cmd, const runtime::context& ctx) {
  if (now.status == run::status::unstarted) return unknown_saga();
  if (now.status != run::status::parked) return run::rejected("saga_not_parked", "only a parked saga can be redriven");
  const bool may_replan = now.is_workflow && check_cluster_after_0_3(ctx.known);
  const bool compensates = now.parked_while == run::status::compensating;
  unfolding out(now);
  if (may_replan && !compensates) restart_failed_children(now, out, ctx.now);
  out.happened(run::redriven{ctx.now, now.parked_while,
                             may_replan && compensates && known.find(now.definition, now.version) != nullptr,
                             cmd.reason});
  return out.take();
}

decision on(const definitions&, run::state& now, const run::discard& cmd, const runtime::context& ctx) {
  if (now.status == run::status::unstarted) return unknown_saga();
  unfolding out(now);
  if (compensation_awaits_saga(now))
    out.happened(parked_by(fault_of(error_kind::conflict, "cancelled", cmd.reason, name_of_step(now)), ctx.now));
  if (now.status != run::status::parked) return run::rejected("saga_not_parked", "only a parked saga can be discarded");
  out.happened(run::discarded{cmd.reason, ctx.now});
  return out.take();
}

decision on(const definitions& known, run::state& now, const run::skip& cmd, const runtime::context& ctx) {
  BV_TRY(check_repairable(known, now, ctx));
  if (now.parked_while != run::status::compensating)
    return unfit_repair("the run is not parked in a compensation: redrive it, supply a result, or compensate it");
  auto record = repair_record(run::repair_kind::skip, now, cmd.reason, ctx);
  record.calls = repairs_of(now.steps[now.current]).failed;
  if (cmd.call != 0) {
    const auto index = static_cast<std::uint16_t>(cmd.call - 1);
    const bool exists = index < (now.is_workflow ? now.history[now.current].plan.calls.size() : calls_per_step_max);
    if (!exists || (!record.calls.empty() && !lists(record.calls, index)))
      return unfit_repair("the step '" + name_of_step(now) + "' has no such failed compensation");
    record.calls = {index};
  }
  unfolding out(now);
  out.happened(record);
  out.happened(run::redriven{ctx.now, run::status::compensating, false});
  if (record.calls.empty()) finish_step(nullptr, now, out, {record.step}, ctx.now);
  return out.take();
}

decision on(const definitions& known, run::state& now, const run::supply& cmd, const runtime::context& ctx) {
  BV_TRY(check_repairable(known, now, ctx));
  BV_TRY(check_payload(known, cmd.result, "supply.result"));
  const auto title = [&] { return "the step of " + ctx.self.text(); };
  BV_ASSIGN(auto calls, runtime::run_user_code(title, [&] { return suppliable_calls(known, now, ctx); }));
  BV_ASSIGN(const auto chosen, chosen_call(std::move(calls), now.steps[now.current], cmd.call));
  auto record = repair_record(run::repair_kind::supply, now, cmd.reason, ctx);
  record.calls = {call_index(chosen.number)};
  BV_ASSIGN(record.outcome, supplied_as_outcome(chosen.asked, cmd.result));
  unfolding out(now);
  out.happened(std::move(record));
  out.happened(run::redriven{ctx.now, now.parked_while, false});
  return out.take();
}

decision on(const definitions& known, run::state& now, const run::compensate& cmd, const runtime::context& ctx) {
  BV_TRY(check_repairable(known, now, ctx));
  if (now.parked_while == run::status::compensating)
    return unfit_repair("the run is parked in a compensation: redrive or skip it");
  if (now.point_of_no_return_passed)
    return run::rejected("saga_past_point_of_no_return",
                         "the saga is past its point of no return: redrive it, or supply a result");
  if (const auto resumable = check_resumable(known.find(now.definition, now.version), now);
      !resumable && !now.is_workflow)
    return unfit_repair(resumable.error().message);
  unfolding out(now);
  out.happened(repair_record(run::repair_kind::compensate, now, cmd.reason, ctx));
  cancel_parked(known, now, out, cmd.reason, ctx.now);
  return out.take();
}

void cancel_parked(const definitions& known, const run::state& now, unfolding& out, const std::string& reason,
                   timestamp at) {
  // A call that parked the run by its rejection has been given a new ID, under which it has not been sent.
  std::vector<std::uint16_t> refused;
  if (now.is_workflow && now.current < now.steps.size())
    for (const auto& step = now.steps[now.current]; const auto number : repairs_of(step).failed)
      if (std::ranges::count(step.renewed, number) > restarts_of(step, number)) refused.push_back(number);
  out.happened(run::redriven{at, run::status::running, false});
  undo_all(known.find(now.definition, now.version), now, out, run::cause::cancel,
           fault_of(error_kind::conflict, "cancelled", reason, name_of_step(now)), at, std::move(refused));
}

}  // namespace bv::sagas::decisions
