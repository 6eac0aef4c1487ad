#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sagas/engine/definition.hpp"

namespace bv::sagas {

/// The calls, or the compensations, that a workflow's step has stored.
std::vector<branch> planned_calls(const std::vector<run::stored_call>& stored);

/// The calls that compensate a workflow's step, given the compensations that its plan had at some time.
std::vector<branch> planned_compensations(const run::state& state, std::uint32_t step,
                                          const std::vector<run::stored_call>& compensations);

/// The calls of a step that has begun, or of its compensation. `state` may be a later one of the same iteration. A step
/// list stores no calls, so its functions are evaluated again. Errors: the definition is missing or has changed, or a
/// function fails.
result<std::vector<branch>> calls_of_step(const definitions& known, std::string_view saga_id, const run::state& state,
                                          std::uint32_t step, bool compensation);

/// The results of a list's step, in the form in which a workflow stores them.
std::vector<run::outcome> outcomes_of(const run::step_done& done);

/// The entity or run that a call addresses, as TYPE/ID. Empty for services and queries.
std::string entity_of(const call& request);

}  // namespace bv::sagas
