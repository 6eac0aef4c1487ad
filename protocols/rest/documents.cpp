#include "protocols/rest/documents.hpp"

#include "base/schema/json/json.hpp"
#include "base/schema/openapi/openapi.hpp"
#include "protocols/http/pages/assets.hpp"
#include "protocols/http/static_endpoint.hpp"

namespace bv::rest {

/// Swagger UI and the page that starts it: docs/meson.build.
std::vector<http::packed_asset> docs_assets();

namespace {

constexpr std::string_view nothing_else = "default-src 'none'; frame-ancestors 'none'";

void append_route(std::string& out, std::string_view name, const schema::route& route) {
  if (out.back() != '[') out += ',';
  schema::append_json_string(out += R"({"name":)", name);
  schema::append_json_string(out += R"(,"method":)", route.method);
  schema::append_json_string(out += R"(,"path":)", route.path);
  out += '}';
}

std::string index_of(const contract_book& contracts, const std::vector<const schema::query_contract*>& queries,
                     const std::string& version) {
  std::string out = R"({"name":"BitVelocity","version":)";
  schema::append_json_string(out, version);
  out += R"(,"openapi":"/openapi.json","docs":"/docs","events":"/api/events","stream":"/api/events/stream",)"
         R"("cluster":"/api/cluster","types":[)";
  for (const auto* contract : contracts.all()) {
    if (out.back() != '[') out += ',';
    schema::append_json_string(out += R"({"type":)", contract->name());
    schema::append_json_string(out += R"(,"actor":)", "/api/actors/" + contract->name() + "/{id}");
    out += R"(,"routes":[)";
    for (const auto& route : contract->state_routes()) append_route(out, "state", route);
    for (const auto& command : contract->commands())
      for (const auto& route : command.routes)
        if (!command.internal) append_route(out, command.name, route);
    out += "]}";
  }
  out += R"(],"queries":[)";
  for (const auto* query : queries) append_route(out, query->name(), query->route());
  return out += "]}";
}

std::unique_ptr<endpoint> page(http::document made, std::string_view policy) {
  made.content_security_policy = policy;
  return http::make_static_endpoint(std::move(made));
}

}  // namespace

result<void> add_documents(http::route_table& routes, const contract_book& contracts,
                           const std::vector<const schema::query_contract*>& queries,
                           const schema::openapi_options& how) {
  BV_TRY(routes.add(method::get, "/", http::make_redirect_endpoint("/docs")));
  BV_TRY(routes.add(
      method::get, "/api",
      page(http::make_document("application/json", index_of(contracts, queries, how.version)), nothing_else)));
  BV_TRY(
      routes.add(method::get, "/openapi.json",
                 page(http::make_document("application/json", schema::openapi_document(contracts.all(), queries, how)),
                      nothing_else)));
  return http::add_assets(routes, "/docs", docs_assets());
}

}  // namespace bv::rest
