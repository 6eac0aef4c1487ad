#include "protocols/rest/service.hpp"

#include "protocols/http/places.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/rest/batch_endpoint.hpp"
#include "protocols/rest/command_endpoint.hpp"
#include "protocols/rest/documents.hpp"
#include "protocols/rest/event_feed.hpp"
#include "protocols/rest/inspection_endpoints.hpp"
#include "protocols/rest/log_endpoints.hpp"
#include "protocols/rest/read_model_endpoints.hpp"
#include "protocols/rest/run_endpoints.hpp"
#include "protocols/rest/state_endpoint.hpp"

namespace bv::rest {

struct service::parts {
  parts(edge::door& in, const http::places& on, const http::limits& bounds)
      : around{in, on.blocking}, feed(in, bounds.stream_buffer_bytes_max) {}

  const environment around;
  event_feed feed;

  result<void> add_routes_of_contracts(http::route_table& routes) const;
  result<void> add_common_routes(http::route_table& routes);
};

result<void> service::parts::add_routes_of_contracts(http::route_table& routes) const {
  for (const auto* contract : around.door.contracts().all()) {
    for (const auto& route : contract->state_routes())
      BV_TRY(routes.add(http::method_from(route.method), route.path, make_state_endpoint(around, *contract, route)));
    for (const auto& command : contract->commands()) {
      if (command.internal) continue;
      for (const auto& route : command.routes) {
        BV_TRY(routes.add(http::method_from(route.method), route.path,
                          make_command_endpoint(around, *contract, command, route)));
      }
    }
  }
  for (const auto* query : around.door.queries()) {
    const auto& route = query->route();
    BV_TRY(routes.add(http::method_from(route.method), route.path, make_query_endpoint(around, *query)));
  }
  return {};
}

result<void> service::parts::add_common_routes(http::route_table& routes) {
  BV_TRY(routes.add(method::post, "/api/actors/{type}/{id}/{command}", make_any_command_endpoint(around)));
  BV_TRY(routes.add(method::post, "/api/commands", make_batch_endpoint(around)));
  BV_TRY(routes.add(method::get, "/api/actors/{type}/{id}", make_any_state_endpoint(around)));
  BV_TRY(routes.add(method::get, "/api/actors/{type}/{id}/events", make_history_endpoint(around)));
  BV_TRY(routes.add(method::get, "/api/events", make_events_endpoint(around)));
  BV_TRY(routes.add(method::get, "/api/events/stream", make_stream_endpoint(around, feed)));
  return routes.add(method::get, "/api/cluster", make_cluster_endpoint(around));
}

service::service(const edge::environment& around) : around_(around) {}
service::~service() = default;

result<void> service::serve(edge::door& in) {
  const auto bounds = around_.config.of<http::settings>().bounds;
  parts_ = std::make_unique<parts>(in, *around_.http, bounds);
  auto& routes = around_.http->routes;
  BV_TRY(parts_->add_routes_of_contracts(routes));
  BV_TRY(parts_->add_common_routes(routes));
  BV_TRY(routes.add(method::get, "/api/bv/region", make_region_endpoint(parts_->around, around_.region_report)));
  BV_TRY(routes.add(method::get, "/api/bv/usage", make_usage_endpoint(parts_->around, around_.usage_report)));
  BV_TRY(
      routes.add(method::get, "/api/bv/placement", make_placement_endpoint(parts_->around, around_.placement_report)));
  BV_TRY(add_read_model_routes(routes, parts_->around));
  BV_TRY(add_run_routes(routes, parts_->around, bounds.stream_buffer_bytes_max));
  BV_TRY(add_inspection_routes(routes, parts_->around));
  return add_documents(routes, in.contracts(), in.queries(),
                       {.version = around_.version, .users_by_header = in.callers().believes()});
}

}  // namespace bv::rest
