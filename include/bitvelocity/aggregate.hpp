// The handlers of an aggregate: pure functions in the namespace of its contract, but not in an unnamed namespace.
//
//     bv::decision<event> decide(const state&, const earn&, const bv::context&);  // one for each command
//     void evolve(state&, const earned&);                                         // one for each event
//     std::optional<bv::wake_up_at<command>> wake_up(const state&);               // if the contract has a $Bv.timer
//
// A missing overload is a compile error. A template such as `evolve(state&, const auto&)` handles all other events.
//
// Handlers run on many threads, and run again when state is rebuilt from events. They must not use clocks, files or
// global variables.
#pragma once

#include <bitvelocity/parts.hpp>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/overloaded.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/refusal.hpp"

namespace bv {

/// The events to append, or a rejection: `return rejected("code", "reason")`, with a code declared in the contract.
template <class Event>
using decision = result<std::vector<Event>>;

/// The inputs of `decide` other than state and command: `now`, `self`, `version`, `principal`, `random`.
using runtime::context;

/// A durable timer, `{at, command}`. The entity receives the command at or after that time, even after a restart.
using runtime::wake_up_at;

/// `retryable(rejected(…))` marks a rejection as temporary: a retry with the same command ID is evaluated again.
using runtime::retryable;
/// The earlier name of `retryable`.
using runtime::for_now;

/// If `decide` has an overload for the whole variant `command`, the node calls only that one. It can check what applies
/// to all commands, and then `return bv::dispatch_command<contract>(current, cmd, ctx)` to call the command's overload.
using runtime::rules::dispatch_command;
/// The same for `evolve` and the variant `event`: `bv::dispatch_event<contract>(current, evt)`.
using runtime::rules::dispatch_event;

/// A row of a `bv::view`, in the entity's tenant. A read model lags behind the entities, so use the row as advice and
/// not for a guarantee. In a test, store the row with `facts().put(view_name, "default/" + key, encode(row))`.
template <class Row>
std::optional<Row> lookup(const context& ctx, std::string_view view_name, std::string_view key) {
  return ctx.find<Row>(view_name, std::string(ctx.self.tenant()).append("/").append(key));
}

/// Builds an aggregate from the handlers. Call it after their definitions, in the same file.
template <class Contract>
aggregate make_aggregate() {
  return std::make_unique<runtime::typed_aggregate<Contract>>();
}

/// The same with a revision, which is 0 otherwise. Raise it when `evolve` or `wake_up` changes its result for stored
/// events: the node then recomputes the snapshots and timers of existing entities.
template <class Contract>
aggregate make_aggregate(std::uint64_t revision) {
  return std::make_unique<runtime::typed_aggregate<Contract>>(revision);
}

/// Allows inline turns: the thread that received a request may run the handlers itself, which saves a thread switch.
/// They must take at most about a millisecond in any state, never wait, and catch no exception of `lookup`.
using runtime::brief_rules;

/// `make_aggregate<contract>(bv::brief_rules{})`
template <class Contract>
aggregate make_aggregate(brief_rules brief, std::uint64_t revision = 0) {
  return std::make_unique<runtime::typed_aggregate<Contract>>(brief, revision);
}

}  // namespace bv
