#pragma once

#include <memory>
#include <vector>

#include "base/schema/openapi/openapi.hpp"
#include "protocols/http/route_table.hpp"
#include "protocols/rest/environment.hpp"

namespace bv::rest {

/// Adds what describes the node: `/` (leads to the documentation), `/api` (an index of types and their routes),
/// `/openapi.json`, and `/docs` (Swagger UI). All of it is made once, from the contracts.
result<void> add_documents(http::route_table& routes, const contract_book& contracts,
                           const std::vector<const schema::query_contract*>& queries,
                           const schema::openapi_options& how);

}  // namespace bv::rest
