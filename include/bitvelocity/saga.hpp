// Sagas: business steps over several entities, which are done whole or taken back, whatever crashes meanwhile.
//
//     bv::saga<gift>("gift", bv::version{1})
//         .step("hold").call(hold).compensate(release)
//         .step("hand over").point_of_no_return().call(settle).call(earn)
//
// Each of these functions is pure, and makes a bv::call of the saga's input. Each call has its effect once.
#pragma once

#include <bitvelocity/parts.hpp>
#include <chrono>

#include "sagas/engine/dsl.hpp"
#include "sagas/engine/reaction.hpp"

namespace bv {

/// Begins a definition. Of the saga: `deadline`. Then for each `step`: `call` or `for_each`, with `compensate` and
/// `ignore_rejection`; `await_signal`; `retry`, `timeout`, `point_of_no_return`.
using sagas::saga;

/// A run ends under the version that it began with; new ones begin with the highest that is not `dormant`.
using sagas::version;

/// One thing that is asked of somebody.
using sagas::call;

/// `to<card::contract>(id, card::earn{5})`: a command to an entity.
using sagas::to;

/// `to_saga("gift", id, input)`: starts a saga, once for each id.
using sagas::to_saga;

/// The responses to earlier steps. A step function may take it after the input.
using sagas::step_results;

/// The earlier name of `step_results`.
using sagas::story;

/// Names a step whose answer is asked for.
using sagas::step_name;

/// For `retry`: keeps trying for about an hour. Use it for steps after the point of no return.
inline constexpr const auto& persistent_retry = sagas::default_undo_retry;

/// The earlier name of `persistent_retry`.
inline constexpr const auto& patiently = persistent_retry;

/// `when<card::contract, card::gift_asked>("name", function)`: the function turns the event into a call. Never change
/// the name. An exception or a rejection becomes a dead letter; append `.ignore_rejection("code")` for an expected one.
using sagas::when;

}  // namespace bv
