#pragma once

#include <functional>
#include <memory>

#include "protocols/admin/operation.hpp"
#include "protocols/edge/metrics.hpp"
#include "runtime/cluster/cluster_status.hpp"
#include "runtime/time/clock_supervisor.hpp"

namespace bv::tools {

/// `clock`: reports the clocks; with `"accept": true`, it first accepts the machine's. `supervisor` must outlive it.
/// Errors: `bad_arguments`, `clock_skewed`.
std::unique_ptr<admin::operation> make_clock_operation(runtime::clock_supervisor& supervisor,
                                                       std::function<runtime::cluster_status()> cluster);

void measure_clock(const runtime::clock_status& status, edge::metrics& page);

}  // namespace bv::tools
