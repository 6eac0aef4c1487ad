// Runs that wait for each other. A run lists its followers and tells them how it has ended. Each follower records that
// as a member of its step, or restarts the run if it supervises it.
#include <algorithm>
#include <utility>
#include <vector>

#include "base/mutation.hpp"
#include "sagas/engine/decisions/decisions.hpp"
#include "sagas/engine/decisions/restart_count.hpp"
#include "sagas/engine/step_run.hpp"
#include "sagas/engine/workflow/plan.hpp"

namespace bv::sagas::decisions {
namespace {

/// The call that has started the member, if it is a child of the workflow's current step. Otherwise null.
const run::stored_call* child_call_of(const run::state& now, const run::member& member) {
  if (member.step != now.current || now.current >= now.history.size()) return nullptr;
  const auto& calls = now.history[now.current].plan.calls;
  const bool is_child = member.branch < calls.size() && calls[member.branch].kind == run::call_kind::saga;
  return is_child ? &calls[member.branch] : nullptr;
}

/// A child that was cancelled or discarded has not failed.
bool has_restart_left(const run::state& now, const run::member& member) {
  const auto* child = child_call_of(now, member);
  return child && member.status == run::status::compensated &&
         restarts_of(now.steps[now.current], member.branch) < child->restarts_max;
}

void restart_child(const run::state& now, unfolding& out, const run::member& member, duration pause, timestamp at) {
  auto child = to_call(now.history[now.current].plan.calls[member.branch]);
  child.child = {};
  const auto failed = to_outcome(result_of(child, member), name_of_step(now));
  out.happened(run::child_restarted{member.step, member.branch, failed.fault.value_or(run::fault{}), at + pause, at});
}

}  // namespace

decision on(const definitions& known, run::state& now, const run::join& cmd, const runtime::context& ctx) {
  if (now.status == run::status::unstarted) return unknown_saga();
  unfolding out(now);
  if (!cmd.follower.told && !follows(now, cmd.follower)) {
    if (!cmd.cancel) BV_TRY(check_not_awaiting(now, cmd.follower));
    BV_TRY(check_room_for(now, cmd.follower));
    out.happened(run::joined{cmd.follower});
  }
  if (!cmd.cancel || (now.point_of_no_return_passed && !mutated("cancel-races-confirm"))) return out.take();
  // A workflow's compensations are stored, so they run whatever has parked it.
  if (now.is_workflow && now.status == run::status::parked && now.parked_while == run::status::running)
    cancel_parked(known, now, out, cmd.reason, ctx.now);
  else if (now.status == run::status::running)
    undo_all(known.find(now.definition, now.version), now, out, run::cause::cancel,
             fault_of(error_kind::conflict, "cancelled", cmd.reason, name_of_step(now)), ctx.now);
  return out.take();
}

decision on(const definitions&, run::state& now, const run::member_ends& cmd, const runtime::context& ctx) {
  const auto& member = cmd.member;
  const bool awaited = now.status == run::status::compensating || now.status == run::status::parked ||
                       (now.status == run::status::running && member.step >= now.current);
  if (!awaited || member.iteration != now.iteration) return nothing();
  const std::uint16_t restarts =
      member.step < now.steps.size() ? restarts_of(now.steps[member.step], member.branch) : 0;
  // A repeated report of a failure that has been handled.
  if (restart_count::from_stored(member.restarts).done < restarts) return nothing();
  for (const auto& known : now.members)
    if (known.step == member.step && known.branch == member.branch) return nothing();
  unfolding out(now);
  if (now.status == run::status::running && has_restart_left(now, member))
    restart_child(now, out, member, options_of_step(now).retry.pause_after(restarts + 1U, ctx.random), ctx.now);
  else
    out.happened(run::member_ended{member, ctx.now});
  return out.take();
}

error ended_error(const run::state& now, timestamp at) {
  constexpr int retry_after_ms = 200;
  const auto will_restart = [](const run::follower& parent) {
    return restart_count::from_stored(parent.restarts).has_more;
  };
  // The parent may have stopped waiting for the run, so the sender is not put off for ever.
  if (now.status != run::status::compensated || at >= now.ended_at + full_queue_patience ||
      std::ranges::none_of(now.followers, will_restart))
    return run::rejected("saga_over", "the saga has ended").value();
  return {error_kind::overloaded,
          "saga_restarting",
          "the run has failed, and its parent is about to restart it",
          {},
          retry_after_ms};
}

void restart_failed_children(const run::state& now, unfolding& out, timestamp at) {
  const auto members = now.members;  // each restart removes one
  for (const auto& member : members) {
    if (!child_call_of(now, member)) continue;
    const bool can_restart = member.status == run::status::compensated || member.status == run::status::cancelled;
    if (has_restart_left(now, member) ||
        (can_restart && lists(repairs_of(now.steps[now.current]).failed, member.branch)))
      restart_child(now, out, member, {}, at);
  }
}

decision on(const definitions&, run::state& now, const run::followers_told&, const runtime::context&) {
  if (!is_over(now.status) || std::ranges::all_of(now.followers, &run::follower::told)) return nothing();
  unfolding out(now);
  out.happened(run::followers_informed{});
  return out.take();
}

decision on(const definitions&, run::state& now, const run::children_cancelled& cmd, const runtime::context&) {
  const auto is_listed = [&](const std::string& id) { return lists(now.children_to_cancel, id); };
  if (std::ranges::none_of(cmd.ids, is_listed)) return nothing();
  unfolding out(now);
  out.happened(run::children_informed{cmd.ids});
  return out.take();
}

}  // namespace bv::sagas::decisions
