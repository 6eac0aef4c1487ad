#include "protocols/graphql/service.hpp"

#include <utility>

#include "protocols/graphql/endpoint.hpp"
#include "protocols/graphql/types/definitions.hpp"
#include "protocols/http/pages/assets.hpp"
#include "protocols/http/places.hpp"

namespace bv::graphql {

/// GraphiQL and the page that starts it: graphiql/meson.build.
std::vector<http::packed_asset> graphiql_assets();

namespace {

class service final : public edge::service {
 public:
  explicit service(edge::environment around) : around_(std::move(around)) {}

  result<void> serve(edge::door& in) override {
    const auto& how = around_.config.of<settings>();
    BV_ASSIGN(node_, engine::make(in, how));
    auto& routes = around_.http->routes;
    for (const auto verb : {http::method::get, http::method::post})
      BV_TRY(routes.add(verb, "/api/graphql", make_endpoint(*node_, around_)));
    const auto& served = node_->served();
    BV_TRY(routes.add(http::method::get, "/docs/schema.graphql",
                      http::make_description_endpoint(in.entities(), "text/plain; charset=utf-8",
                                                      [&served] { return definitions_of(served.types); })));
    BV_TRY(routes.add(http::method::get, "/docs/graphql",
                      http::make_description_endpoint(in.entities(), "text/html; charset=utf-8",
                                                      [&served] { return to_html(manual_of(served)); })));
    return how.graphiql ? http::add_assets(routes, "/graphiql", graphiql_assets()) : result<void>();
  }

  void measure(edge::metrics& page) const override {
    if (!node_) return;
    page.counter("graphql_requests_total", "GraphQL requests.", static_cast<double>(node_->requests));
    page.counter("graphql_requests_refused_total", "GraphQL requests rejected as invalid or over a limit.",
                 static_cast<double>(node_->requests_refused));
    node_->served().counts.measure(page, "graphql");
  }

 private:
  const edge::environment around_;
  std::unique_ptr<engine> node_;
};

}  // namespace

std::unique_ptr<edge::service> make_service(const edge::environment& around) {
  return std::make_unique<service>(around);
}

}  // namespace bv::graphql
