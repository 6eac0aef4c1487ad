// The rules of an aggregate: three pure functions in the namespace of its contract.
//
//     bv::decision<event> decide(const state&, const command&, const bv::context&);
//     void evolve(state&, const event&);
//     std::optional<bv::wake_up_at<command>> wake_up(const state&);  // if the contract has a $Bv.timer
//
// They run on many threads, and again whenever a state is computed from its events: no clock, no files, no globals.
#pragma once

#include <bitvelocity/parts.hpp>
#include <chrono>
#include <cstdint>
#include <memory>
#include <variant>
#include <vector>

#include "actors/runtime/entities/aggregate.hpp"
#include "actors/runtime/refusal.hpp"
#include "base/overloaded.hpp"

namespace bv {

/// What has happened, or why not: `return rejected("code", "why")`, with a code of the contract.
template <class Event>
using decision = result<std::vector<Event>>;

/// All that a decision may know besides state and command: `now`, `self`, `version`, `principal`, `random`.
using runtime::context;

/// `{at, command}`: the entity is sent that command then or later, also after a restart.
using runtime::wake_up_at;

/// `for_now(rejected(…))`: time or others may change it, so the same command id is decided anew.
using runtime::for_now;

/// Makes one of the functions above. Call it below them, in their file.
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

}  // namespace bv
