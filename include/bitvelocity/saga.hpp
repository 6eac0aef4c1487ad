// Sagas: workflows across several entities that either complete or are compensated, even if nodes crash.
//
//     bv::saga<gift>("gift", bv::version{1})
//         .step("hold").call(hold).compensate(release)
//         .step("hand over").point_of_no_return().call(settle).call(earn)
//
// Each step function is pure and builds a bv::call from the saga's input. Each call takes effect exactly once.
#pragma once

#include <bitvelocity/parts.hpp>
#include <chrono>

#include "sagas/engine/dsl.hpp"
#include "sagas/engine/reaction.hpp"

namespace bv {

/// Starts a definition. `deadline` applies to the whole saga. Each `step` takes `call` or `for_each` (with `compensate`
/// and `ignore_rejection`) or `await_signal`, and the options `retry`, `timeout` and `point_of_no_return`.
using sagas::saga;

/// A running saga keeps the version it started with. New sagas use the highest version that is not `dormant`.
using sagas::version;

/// A request to an entity, a saga or an external service.
using sagas::call;

/// `to<card::contract>(id, card::earn{5})`: a command to an entity.
using sagas::to;

/// `to_saga("gift", id, input)`: starts a saga, once for each id.
using sagas::to_saga;

/// The responses to earlier steps. A step function may take it after the input.
using sagas::step_results;

/// The earlier name of `step_results`.
using sagas::story;

/// Identifies a step whose result a later step reads.
using sagas::step_name;

/// For `retry`: keeps trying for about an hour. Use it for steps after the point of no return.
inline constexpr const auto& persistent_retry = sagas::default_undo_retry;

/// The earlier name of `persistent_retry`.
inline constexpr const auto& patiently = persistent_retry;

/// `when<card::contract, card::gift_asked>("name", function)`: the function turns the event into a call. Never change
/// the name. An exception or a rejection becomes a dead letter; append `.ignore_rejection("code")` for an expected one.
using sagas::when;

}  // namespace bv
