// How a workflow's current step is compensated. Most compensations are stored with their step. One that needs its
// call's result goes through three stages, each of which is journaled:
//
//   1. If the result is unknown, the call is repeated under its idempotency key. A child is cancelled and awaited.
//   2. If the call has succeeded, the function builds the compensation from the result.
//   3. The compensation is made like a stored one.
#pragma once

#include <vector>

#include "sagas/engine/definition.hpp"

namespace bv::sagas {

/// Whether the step is in stage 1. False unless a workflow is compensating.
bool lacks_results(const run::state& state);
/// Whether the step is in stage 2.
bool can_plan_compensations(const run::state& state);

/// One for each call of the step. It has a fault if the call had no effect, or if its result is unknown.
std::vector<run::outcome> known_outcomes(const run::state& state);

/// The calls of stage 1, or else the compensations.
std::vector<branch> compensating_branches(const run::state& state);

/// The step's compensations after stage 2 or a redrive, for which the function has requested the step as `fresh`.
/// Error `saga_diverged`.
result<run::plan_compensation> merge_compensations(const run::state& state, const run::proposal& fresh);

}  // namespace bv::sagas
