// Reads what a handler responds to the operations `resume` and `execute` (docs/develop/remote-sagas.md).
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "sagas/engine/workflow/workflow.hpp"
#include "tools/server/remote/catalog.hpp"
#include "tools/server/remote/json/json_value.hpp"

namespace bv::remote {

/// What the link's thread needs of a run's state.
struct run_outline {
  sagas::run::state state;  ///< has only the signatures, sources and numbers of calls of its history
  timestamp now;
  bool past_point_of_no_return = false;
};

/// Errors: `saga_diverged`, `handler_failed`, `handler_answer_invalid`.
result<sagas::workflow_decision> read_decision(const catalog& known, const schema::struct_type& input,
                                               const run_outline& run, const schema::json_node& node);

struct execution_report {
  sagas::code_progress progress;
  std::chrono::milliseconds elapsed{};  ///< since the code began, if it has not ended
};

/// Errors: the code's rejection; `code_failed`, `code_lost`, `code_result_invalid`; `handler_busy`,
/// `saga_diverged`, `handler_answer_invalid`.
result<execution_report> read_execution(const schema::json_node& node);

/// The error for a function that no longer requests a code call that is stored.
error code_step_diverged(std::string_view cause);

/// The JSON with its defaults, if it is a valid input. Errors: those of schema::to_message(); `too_long`.
result<std::string> checked_input(const schema::struct_type& type, std::string_view json);

std::string signal_name(const json_value& name);
/// Of a number of milliseconds; zero if it is absent.
duration duration_of(const json_value& milliseconds);

}  // namespace bv::remote
