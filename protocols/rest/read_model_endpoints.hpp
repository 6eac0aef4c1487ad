#pragma once

#include "protocols/http/route_table.hpp"
#include "protocols/rest/environment.hpp"

namespace bv::rest {

/// GET /api/cluster/read-models, POST /api/cluster/read-models/{name}/retry and .../{name}/skip/{shard}/{offset}
result<void> add_read_model_routes(http::route_table& routes, const environment& around);

}  // namespace bv::rest
