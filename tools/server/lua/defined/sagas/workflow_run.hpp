// The object `run` that a workflow function receives. Each of its steps either returns a stored outcome, or records a
// decision and suspends the function's coroutine. When the coroutine is resumed, the same step is tried again.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sagas/engine/workflow/replay.hpp"
#include "tools/server/lua/defined/sagas/saga_script.hpp"

namespace bv::repl {

/// Instructions of all steps of one iteration. It bounds the time that a replay blocks its thread.
inline constexpr std::uint64_t iteration_instructions_max = 200'000'000;

/// How far a coroutine has come. It is valid as long as the coroutine is.
struct workflow_progress {
  sagas::replay replay;
  std::uint64_t instructions = 0;
  bool past_point_of_no_return = false;
  /// Set by run:continue_with(), after which the function must return.
  std::optional<sagas::workflow_continuation> continuation;
  int continuation_line = 0;
};

/// What the methods of `run` work on while a coroutine executes.
struct workflow_context {
  const saga_script& script;
  const entity_key& run;
  const sagas::run::state& state;
  workflow_progress& progress;
  const std::vector<sagas::run::outcome>* compensated = nullptr;  ///< see workflow_session::plan_compensation()
  int arguments = 0;  ///< of the method that is being called, including `run` and explicit nils
  /// Why the coroutine has suspended itself.
  std::optional<result<sagas::workflow_decision>> decision = {};
};

/// Prepares a machine for the functions below.
void open_workflow_run(lua_State* in);

/// `context` must live while any coroutine of this machine executes.
void set_workflow_context(lua_State* in, workflow_context& context);

workflow_context& workflow_context_of(lua_State* in);

void push_workflow_run(lua_State* in);

/// The decision for a function that has returned the value on top of the stack at `line`. Raises an error for a value
/// that is not a valid output.
result<sagas::workflow_decision> decision_for_return(lua_State* in, workflow_context& context, int line);
/// The same for a function that ends with a rejection.
result<sagas::workflow_decision> decision_for_rejection(workflow_context& context, error rejection, int line);

}  // namespace bv::repl
