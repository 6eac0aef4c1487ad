#pragma once

#include "protocols/http/route_table.hpp"
#include "protocols/rest/environment.hpp"

namespace bv::rest {

/// What edge::inspection can tell, of any aggregate. No path has the shape of a command's, whatever that is called.
///
///   GET  /api/actors/{type}?prefix=&after=&limit=&with=state
///   GET  /api/actors/{type}/{id}/events/newest?before=&limit=
///   GET  /api/actors/{type}/{id}/versions/{version}
///   POST /api/actors/{type}/{id}/{command}/try
///   GET  /api/traces/{id}?near=
///   GET  /api/bv/traces/{id}/spans
result<void> add_inspection_routes(http::route_table& routes, const environment& around);

}  // namespace bv::rest
