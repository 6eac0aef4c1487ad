#pragma once

#include <string>
#include <vector>

#include "sagas/engine/workflow/workflow.hpp"
#include "tools/server/remote/catalog.hpp"

namespace bv::remote {

/// A step that has ended, as an element of a call's `history`. Errors: a stored result does not match its contract.
result<std::string> record_json(const catalog& known, const sagas::run::step_record& record, timestamp ended);

/// A JSON array with an element for each call of `step`: its outcome if it has succeeded and its compensation needs the
/// result, and otherwise null. Errors: as above.
result<std::string> compensated_outcomes_json(const catalog& known, const sagas::step_request& step,
                                              const std::vector<sagas::run::outcome>& outcomes);

}  // namespace bv::remote
