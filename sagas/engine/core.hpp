#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/sagas/saga.hpp"
#include "runtime/entities/aggregate.hpp"
#include "sagas/engine/definition.hpp"

namespace bv::sagas {

inline constexpr std::size_t signals_max = 100;
/// A user's signal is rejected if this many are pending, which leaves room for operators, sagas and callbacks.
inline constexpr std::size_t signals_for_users_max = 80;
/// A full queue is an overload, until its run has read no signal for this long.
inline constexpr duration full_queue_patience = std::chrono::minutes{10};
inline constexpr std::size_t early_signals_per_user_max = 10;
inline constexpr duration early_signal_lifetime = std::chrono::hours{24};
/// Callback URLs of earlier iterations that stay valid.
inline constexpr std::size_t callbacks_kept_max = 100;
inline constexpr std::size_t followers_max = 16;
/// Set in the branch number of a follower or member that belongs to a compensation.
inline constexpr std::uint16_t undo_place = 0x8000;
/// Set in the branch number of the cancellation that precedes a child's own compensation.
inline constexpr std::uint16_t cancel_branch = 0x4000;
/// Set in the branch number of a call that is made again, because its compensation needs its result.
inline constexpr std::uint16_t repeat_branch = 0x2000;
/// The index of a branch's call in its step.
constexpr std::uint16_t call_index(std::uint16_t branch_number) { return branch_number & (repeat_branch - 1U); }

/// The error of a call whose request or response exceeds a limit. It parks the run, since the call has not failed.
inline constexpr std::string_view payload_too_large_code = "saga_payload_too_large";

/// The rules of a saga: what a command makes happen. Evolves `now` by it; an error leaves `now` unchanged. Pure.
/// If the command is a `start` that starts a step list, `decoded_input` is set to the input.
result<std::vector<run::event>> decide(const definitions& known, run::state& now, const run::command& asked,
                                       const runtime::context& about, saga_input* decoded_input = nullptr);

/// Needs no definition: a journal stays readable when the definition is gone.
void evolve(run::state& now, const run::event& happened);

/// Evolves `now` by a finished step, for a supervisor that runs ahead: the same as decide() will find.
/// A workflow needs no definition.
void on_finished(const definition* about, run::state& now, const run::finished& step, timestamp at);

/// The earliest of the deadline, the current step's timeout and the end of a workflow's wait; 0 for never.
timestamp wake_at(const run::state& now);

/// True while the saga has something to do that does not come from outside.
bool is_active(const run::state& now);
bool is_over(run::status status);

/// Whether a workflow can go on only after its function has been run.
bool needs_function(const run::state& now);
/// Whether a workflow's current step is a sleep or waits for signals. It can be a race, which also makes calls.
bool is_waiting(const run::state& now);
/// A workflow's clock after its first `ended_steps` steps.
timestamp workflow_time(const run::state& now, std::size_t ended_steps);

/// Empty for most steps.
const run::step_repairs& repairs_of(const run::step& step);
/// How often the step has restarted the child of that call.
std::uint16_t restarts_of(const run::step& step, std::uint16_t call);
/// The result that an operator has supplied for that call, or null.
const run::outcome* supplied_outcome(const run::step& step, std::uint16_t call);
/// The placeholder for a call that has no result yet.
run::outcome unknown_outcome();

/// Whether `known` need not be told of the saga's end once `joining` has joined: it was told, or it has moved on.
bool is_superseded(const run::follower& known, const run::follower& joining);

/// An upper estimate of what they add to a command, an event or a snapshot.
std::size_t stored_size_bytes(const run::plan& plan);
std::size_t stored_size_bytes(const run::outcome& outcome);
std::size_t stored_size_bytes(const std::vector<run::outcome>& outcomes);

/// The command ID or idempotency key of a call in the current iteration. It is the same for every attempt, and changes
/// only when a rejected call is redriven. `own_id`: call::command_id.
std::string call_id(std::string_view saga, const run::state& now, std::size_t step, std::uint16_t branch,
                    bool compensation, std::string_view own_id = {});

/// True if a step may not begin before everything ahead of it is journaled.
bool needs_journal_before(const definition& about, std::size_t step);

/// The last step that a supervisor may have begun if `current` is the one in the journal.
std::size_t reach_of(const definition& about, std::size_t current);

}  // namespace bv::sagas
