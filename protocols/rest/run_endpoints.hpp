#pragma once

#include <cstddef>

#include "protocols/http/route_table.hpp"
#include "protocols/rest/environment.hpp"

namespace bv::rest {

/// The routes below /api/bv/runs, if the node has sagas: docs/api/runs.md. The list is the query `ListBvRuns`.
result<void> add_run_routes(http::route_table& routes, const environment& around, std::size_t stream_buffer_bytes_max);

}  // namespace bv::rest
