#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "protocols/admin/operation.hpp"
#include "runtime/clock.hpp"
#include "runtime/cluster/cluster_status.hpp"

namespace bv::tools::doctor {

/// Asks every node for its status, and for fact_collector::poll() of the request. May block.
using survey_function = std::function<runtime::cluster_status(std::uint64_t request_id)>;

/// `doctor`: the members of `limits`, all optional. The result has the members of `diagnosis`, and `nodes` with the
/// names of the nodes that were examined. `time` must outlive the operation. Errors: `bad_arguments`, `cancelled`.
std::unique_ptr<admin::operation> make_doctor_operation(survey_function survey, const runtime::clock& time,
                                                        bool is_passive);

}  // namespace bv::tools::doctor
