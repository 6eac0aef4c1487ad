// What the files of decide() share. A decision evolves the state in place, so it makes every check that can reject the
// command before its first event.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "sagas/engine/core.hpp"

namespace bv::sagas::decisions {

using decision = result<std::vector<run::event>>;

/// Collects events and applies each to the state.
class unfolding {
 public:
  explicit unfolding(run::state& now, bool keeps_events = true) : now_(now), keeps_events_(keeps_events) {}
  void happened(run::event fact) {
    if (!keeps_events_) return evolve(now_, fact);
    if (events_.empty()) events_.reserve(usual_events_max);
    events_.push_back(std::move(fact));
    evolve(now_, events_.back());
  }
  std::vector<run::event> take() { return std::move(events_); }

 private:
  static constexpr std::size_t usual_events_max = 4;

  run::state& now_;
  const bool keeps_events_;
  std::vector<run::event> events_;
};

inline decision nothing() { return std::vector<run::event>{}; }

inline tl::unexpected<error> unknown_saga() { return run::unknown("saga_unknown", "there is no such saga"); }

inline run::fault fault_of(error_kind kind, std::string code, std::string message, std::string step = {}) {
  return {std::string(to_string(kind)), std::move(code), std::move(message), std::move(step)};
}

/// For a cause other than failed calls.
inline run::parked parked_by(run::fault fault, timestamp at) { return {std::move(fault), {}, at, {}, {}}; }

inline run::fault deadline_fault() {
  return fault_of(error_kind::timeout, "saga_deadline", "the saga did not finish before its deadline");
}

template <class Element>
bool lists(const std::vector<Element>& list, const std::type_identity_t<Element>& element) {
  return std::ranges::find(list, element) != list.end();
}

inline std::string name_of_step(const run::state& now) {
  return now.current < now.steps.size() ? now.steps[now.current].name : std::string();
}

// decide.cpp

run::next next_step(const definition& about, std::size_t index, timestamp now);
/// Begins to compensate every step that may have begun, newest first.
void undo_all(const definition* about, const run::state& now, unfolding& out, run::cause why, run::fault fault,
              timestamp at, std::vector<std::uint16_t> refused = {});
void finish_step(const definition* about, const run::state& now, unfolding& out, const run::finished& done,
                 timestamp at);

// children.cpp

decision on(const definitions& known, run::state& now, const run::join& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::member_ends& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::followers_told& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::children_cancelled& cmd, const runtime::context& ctx);
/// For a signal or a cancellation of an ended run: `saga_over`, or the overload `saga_restarting`.
error ended_error(const run::state& now, timestamp at);
/// For a redrive: restarts the children of the current step whose failure has parked the run.
void restart_failed_children(const run::state& now, unfolding& out, timestamp at);

// repairs.cpp

decision on(const definitions& known, run::state& now, const run::redrive& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::discard& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::skip& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::supply& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::compensate& cmd, const runtime::context& ctx);
/// Cancels a run that was parked while it was running.
void cancel_parked(const definitions& known, const run::state& now, unfolding& out, const std::string& reason,
                   timestamp at);

// updates.cpp

decision on(const definitions& known, run::state& now, const run::record_heartbeat& cmd, const runtime::context& ctx);
/// Error `saga_update_invalid`, before any event: the run would have too many attributes, participants or patches.
result<void> apply_update(const run::state& now, unfolding& out, const run::update& update, timestamp at);

// starts.cpp

decision on(const definitions& known, run::state& now, const run::start& cmd, const runtime::context& ctx,
            saga_input* decoded_input = nullptr);
decision on(const definitions& known, run::state& now, const run::start_with& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::start_run& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::start_child& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::start_from_user& cmd, const runtime::context& ctx);
/// The event that starts a repeatable run again, if it has just ended with unread signals.
std::optional<run::restarted> repetition(const definitions& known, const run::state& now, timestamp at);
/// The newest version that every node of the cluster can run, if there is one. May be null.
const definition* newest_version(const definitions& known, const std::string& name, const runtime::facts& facts);
/// Error `cluster_upgrading` while a node cannot read the events of workflows and early signals.
result<void> check_cluster_upgraded(const runtime::facts& facts);
/// The same for what version 0.3.0 cannot read: supervision, races, updates, repairs and code steps.
result<void> check_cluster_after_0_3(const runtime::facts& facts);
bool follows(const run::state& now, const run::follower& follower);
result<void> check_room_for(const run::state& now, const run::follower& follower);
/// Error `saga_awaits_itself` if this is a workflow whose current step waits for the follower, so neither could end.
result<void> check_not_awaiting(const run::state& now, const run::follower& follower);

// signals.cpp

decision on(const definitions& known, run::state& now, const run::receive& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::receive_from_user& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::use_callback& cmd, const runtime::context& ctx);
decision on(const definitions& known, run::state& now, const run::request& cmd, const runtime::context& ctx);
/// Error `too_long`. `field` names the payload.
result<void> check_payload(const definitions& known, const std::string& payload, std::string_view field);
/// Whether a started run accepts the signal, if at most `pending_max` may be pending.
result<void> check_signal(const definitions& known, const run::state& now, const run::signal& signal,
                          std::size_t pending_max);
void deliver_signal(const definitions& known, const run::state& now, unfolding& out, run::signal signal);
/// The early signals that a run of `saga` with that owner receives at its start.
std::vector<run::signal> accepted_early_signals(const run::state& now, const definition& saga, const std::string& owner,
                                                timestamp at);

// workflow_steps.cpp

void follow_proposal(const definitions& known, const run::state& now, unfolding& out, const run::proposal& proposal,
                     const std::optional<run::update>& update, const runtime::context& ctx);
/// Ends a workflow's current step. Its clock never goes back, so the stored time can be later than `at`.
void end_step(const run::state& now, unfolding& out, std::vector<run::outcome> outcomes, timestamp at);
/// Ends the current sleep, wait or race, if there is one and its signal or its time has come. `nothing_sent`: the step
/// has just been planned.
void end_wait_if_due(const run::state& now, unfolding& out, timestamp at, bool nothing_sent = false);
/// For a step that returns faults: each call without a stored result fails with `step_timeout`.
void end_step_with_timeout(const run::state& now, unfolding& out, timestamp at);

}  // namespace bv::sagas::decisions
