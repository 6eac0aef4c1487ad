#include "protocols/rest/service.hpp"

#include "protocols/http/places.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/rest/batch_endpoint.hpp"
#include "protocols/rest/command_endpoint.hpp"
#include "protocols/rest/documents.hpp"
#include "protocols/rest/event_feed.hpp"
#include "protocols/rest/log_endpoints.hpp"
#include "protocols/rest/state_endpoint.hpp"

namespace bv::rest {

struct service::parts {
  parts(const edge::local_node& of, const http::places& on, const http::limits& bounds, const options& how)
      : node(of),
        contracts(node.aggregates),
        around{{node.entities, node.events, contracts, node.name, node.cluster}, on.blocking},
        live(around, bounds.streams_max, how.heartbeat),
        feed(live, bounds.stream_buffer_bytes_max) {}

  const edge::local_node node;
  const contract_book contracts;
  const environment around;
  edge::hub live;
  event_feed feed;

  result<void> add_routes_of_contracts(http::route_table& routes) const;
  result<void> add_common_routes(http::route_table& routes);
};

result<void> service::parts::add_routes_of_contracts(http::route_table& routes) const {
  for (const auto* contract : contracts.all()) {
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
  for (const auto& query : node.queries) {
    const auto& route = query->contract().route();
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

service::service(const edge::environment& around, const options& how) : around_(around), how_(how) {}
service::~service() = default;

result<void> service::serve(const edge::local_node& node) {
  parts_ = std::make_unique<parts>(node, *around_.http, around_.config.of<http::settings>().bounds, how_);
  auto& routes = around_.http->routes;
  BV_TRY(parts_->add_routes_of_contracts(routes));
  BV_TRY(parts_->add_common_routes(routes));
  std::vector<const schema::query_contract*> queries;
  for (const auto& query : node.queries) queries.push_back(&query->contract());
  return add_documents(routes, parts_->contracts, queries, around_.version);
}

void service::take_up(const config::values& chosen) {
  if (parts_) parts_->live.change_listeners_max(chosen.of<http::settings>().bounds.streams_max);
}

void service::stop() {
  if (parts_) parts_->live.stop();
}

}  // namespace bv::rest
