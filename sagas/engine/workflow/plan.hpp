// Converts between what a workflow function requests and what the saga stores, and presents a stored step in the same
// form as a step of a list.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sagas/engine/core.hpp"
#include "sagas/engine/workflow/workflow.hpp"

namespace bv::sagas {

/// Whether a stored outcome of a step in progress is final, so that its call is not made again.
inline bool is_settled(const run::outcome& outcome) { return !outcome.fault || outcome.rejected; }

/// Errors, which park the run: `saga_step_invalid`, `saga_step_too_wide`, `saga_step_too_large`, `saga_output_invalid`,
/// `saga_input_invalid`, and the fault of a failed_call() of kind `internal`.
result<run::proposal> to_proposal(workflow_decision decision, const saga_settings& settings = {});

/// Moves the update out of a decision; nothing if it is empty. Error `saga_update_invalid`, which parks the run.
result<std::optional<run::update>> take_update(workflow_decision& decision);

/// Whether version 0.3.0 could store and follow the plan.
bool fits_version_0_3(const run::plan& plan);

/// The call has no label.
call to_call(const run::stored_call& stored);

/// The retry policies, timeouts and concurrency of a workflow's current step.
step options_of_step(const run::state& state);

/// The calls of a workflow's current step, or their compensations while the run is compensating.
std::vector<branch> workflow_branches(const run::state& state);

/// Error `saga_diverged` unless the proposal requests the run's current step again. Its bodies and options may differ.
result<void> check_same_step(const run::state& state, const run::proposal& proposal);

/// The error `saga_diverged`. `instead` says what the function does at `source`, such as "ends".
error divergence(std::size_t position, const run::plan& stored, const std::string& instead, const std::string& source);

}  // namespace bv::sagas
