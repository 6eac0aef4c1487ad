// What an operator sees of an operation: the checks and the plan at its start, and its progress.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "runtime/region/control/situation.hpp"
#include "runtime/region/control/status.hpp"

namespace bv::runtime::region {

/// Checks a request. The plan has an ID only if the same operation is running already, and no count of lost commands.
/// `promotion_notices` become steps of a new promotion. Errors: as site::operate().
result<operation_plan> plan_operation(const operation_request& request, const situation& now,
                                      std::span<const std::string_view> promotion_notices = {});

/// Whether the request withdraws from an open handover instead of starting one.
bool cancels_handover(const operation_request& request, const stored& state);

/// `links_settled`: the node has been up long enough to have its links, so a primary that is not linked is down.
operation_status progress_of(const operation& started, const situation& now, bool links_settled);

/// Without the counters.
status status_of(const situation& now, std::vector<rejected_link> rejected, bool links_settled);

}  // namespace bv::runtime::region
