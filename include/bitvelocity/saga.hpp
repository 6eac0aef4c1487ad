// Sagas: workflows across several entities that either complete or are compensated, even if nodes crash.
//
//     bv::saga<gift>("gift", bv::version{1})
//         .step("hold").call(hold).compensate(release)
//         .step("hand over").point_of_no_return().call(settle).call(earn)
//
// Each step function is pure and builds a bv::call from the saga's input. Each call takes effect exactly once.
#pragma once

#include <bitvelocity/happened.hpp>
#include <bitvelocity/parts.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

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

/// Sends a signal to the saga that `to_saga(name, id, …)` started. The saga keeps it until a step awaits it, and the
/// payload becomes that step's result. Rejections: `saga_unknown`, `saga_over`, `saga_too_many_signals`.
call signal_saga(std::string_view name, std::string_view id, std::string signal, std::string payload = {});

/// Cancels that saga, without waiting for its compensation. Rejections: `saga_unknown`, `saga_over`, `saga_parked`,
/// `saga_past_point_of_no_return`.
call cancel_saga(std::string_view name, std::string_view id, std::string reason);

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

namespace detail {

inline std::vector<call> as_calls(std::vector<call> calls) { return calls; }
inline std::vector<call> as_calls(std::optional<call> single) {
  return single ? std::vector<call>{*std::move(single)} : std::vector<call>{};
}

}  // namespace detail

/// Like `when`, for a function that takes `const bv::happened<Fact>&` and returns a `call`, a `std::optional<call>` or
/// a `std::vector<call>`. It may take the entity's state as a second parameter. That is the current state, which can be
/// newer than the event.
template <class Contract, class Fact, class Respond>
reaction react_to(std::string name, Respond respond) {
  constexpr bool needs_state = !std::is_invocable_v<const Respond&, const happened<Fact>&>;
  return {std::move(name), Contract::reflection().name(), schema::ordinal_of<typename Contract::event_type, Fact>(),
          needs_state,
          [respond](const runtime::logged_event& logged,
                    [[maybe_unused]] bytes_view stored_state) -> result<std::vector<call>> {
            BV_ASSIGN(const auto fact, (detail::decode_fact<Contract, Fact>(logged)));
            if constexpr (needs_state) {
              typename Contract::state_type state;
              BV_TRY(Contract::decode(stored_state, state));
              return detail::as_calls(respond(fact, state));
            } else {
              return detail::as_calls(respond(fact));
            }
          }};
}

}  // namespace bv
