#pragma once

#include <string>
#include <vector>

#include "protocols/edge/metrics.hpp"
#include "runtime/region/control/status.hpp"

namespace bv::tools {

/// Whether the node's region lets it take clients. Errors (unavailable): `region_fenced`; `recovering` while it
/// waits for its first links; on a follower that has stopped following, its reason, such as `region_history_differs`.
/// A primary with an empty log also has that code if its follower has data.
result<void> check_region_ready(const runtime::region::status& status);

/// Adds `primary_unreachable` for a follower that has no source.
void add_region_warnings(const runtime::region::status& status, std::vector<std::string>& codes);

void measure_region(const runtime::region::status& status, bool holds_payments, edge::metrics& page);

}  // namespace bv::tools
