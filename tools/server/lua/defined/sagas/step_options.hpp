#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sagas/engine/workflow/workflow.hpp"

struct lua_State;

namespace bv::repl {

inline constexpr std::int64_t step_attempts_max = 10'000;

/// Where the options of a step are given.
struct step_usage {
  std::string_view method;  ///< "run:call"
  bool takes_list;          ///< `compensate` is a list with one entry for each call
  bool past_point_of_no_return;
  const std::vector<sagas::run::outcome>* compensated;  ///< see workflow_session::plan_compensation(); may be null
};

/// Reads the options at stack index 3 into `request`, which already has the calls at index 2. Raises what is wrong with
/// them. The caller reads `signals` and `timeout` of a race.
void read_step_options(lua_State* in, const step_usage& usage, sagas::step_request& request);

}  // namespace bv::repl
