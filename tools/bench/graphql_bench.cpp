// The storefront's three heaviest pages: as one query of GraphQL each, and as the requests of REST that tell the same.
#include <fmt/format.h>

#include "actors/shop/commerce/contracts/order.hpp"
#include "protocols/graphql/checks/validation.hpp"
#include "protocols/graphql/contracts/served_schema.hpp"
#include "protocols/graphql/language/parser.hpp"
#include "protocols/graphql/run/limits.hpp"
#include "protocols/http/settings.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/shop.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::bench {
namespace {

constexpr std::uint32_t visitors = 32, products_listed = 200, orders_shown = 10;
constexpr const char* regular = "regular";
constexpr const char* cart_in_header = "cart { lines { sku name quantity } total { minor currency } }";
constexpr const char* product_fields = "id sku name description category price { minor currency }";

struct page {
  std::string query;
  std::vector<std::string> paths;
};

/// A regular has some orders, and something in his cart. Gives the paths of his orders and their payments.
result<std::vector<std::string>> make_regular(shop& in) {
  const auto add = [&](std::uint32_t i) {
    return ask_once(in.http_port(),
                    http_request("POST /api/cart/items", regular, R"({"sku":")" + shop::sku(i) + "\"}"));
  };
  std::vector<std::string> paths;
  for (std::uint32_t i = 0; i < orders_shown; ++i) {
    const auto id = "order-" + std::to_string(i);
    for (const auto sku : {2 * i, 2 * i + 1}) BV_TRY(add(sku));
    auto order = http_request("POST /api/orders", regular, R"({"orderId":")" + id + "\"}");
    BV_TRY(ask_once(in.http_port(), order.insert(order.find("Host:"), "Prefer: wait=20\r\n")));
    BV_ASSIGN(const auto made, in.look<commerce::order::contract>("order", id));
    paths.insert(paths.end(), {"/api/orders/" + id, "/api/payments/" + made.payment_id});
    BV_TRY(ask_once(in.http_port(), http_request("DELETE /api/cart", regular)));  // a payment may be declined
  }
  for (const std::uint32_t sku : {0, 1}) BV_TRY(add(sku));
  BV_TRY(in.wait_until_level());
  return paths;
}

wire_form without_errors() {
  return {[](std::string_view data) -> std::optional<wire_form::answer> {
    auto whole = plain_http().first_answer(data);
    if (whole) whole->accepted &= data.find(R"("errors")") == data.npos && data.find(":null") == data.npos;
    return whole;
  }};
}

result<bench_result> run_page(const bench_options& options, std::string name, page shown, bool with_orders = false) {
  auto config = quiet_config(options.folder + "/node");
  config.of<http::settings>().enabled = true;
  config.of<http::settings>().listen.port = 0;
  BV_ASSIGN(const auto shop, shop::open(config));
  BV_TRY(shop->stock(products_listed, 1'000'000));
  BV_ASSIGN(const auto of_orders, make_regular(*shop));
  if (with_orders) shown.paths.insert(shown.paths.end(), of_orders.begin(), of_orders.end());
  std::vector<std::string> by_rest;
  for (const auto& path : shown.paths) by_rest.push_back(http_request("GET " + path, regular));
  std::string body = R"({"query":)";
  schema::append_json_string(body, shown.query);
  const auto by_graphql = http_request("POST /api/graphql", regular, body + '}');
  auto in_rounds = plain_http();
  in_rounds.requests_a_round = static_cast<std::uint32_t>(by_rest.size());
  BV_ASSIGN(const auto theirs,
            run_http_load(
                {shop->http_port()}, visitors, options.seconds / 2,
                [&](std::uint32_t, std::uint64_t count) { return by_rest[count % by_rest.size()]; }, in_rounds));
  BV_ASSIGN(const auto ours, run_http_load(
                                 {shop->http_port()}, visitors, options.seconds / 2,
                                 [&](std::uint32_t, std::uint64_t) { return by_graphql; }, without_errors()));
  if (ours.failed + theirs.failed > 0) return check_failed("a response has an error or is incomplete");
  bench_result said{.name = std::move(name),
                    .reference = fmt::format("the same page by {} requests of REST", by_rest.size()),
                    .reference_value = theirs.per_second() / static_cast<double>(by_rest.size()),
                    .durability = "fsync",
                    .seed = options.seed,
                    .checks = {"no response has an error or a null"}};
  fill_in(said, ours, visitors);
  said.unit = "pages/s";
  said.ratio = said.value / *said.reference_value;
  return said;
}

/// What GraphiQL asks when it starts.
std::string introspection_query() {
  std::string reference = "kind name";
  for (int level = 0; level < 9; ++level) reference = "kind name ofType { " + reference + " }";
  return "query Schema { __schema { description queryType { name kind } mutationType { name kind } subscriptionType { "
         "name kind } types { ...Whole } "
         "directives { name description locations args(includeDeprecated: true) { ...Input } } } } "
         "fragment Whole on __Type { kind name description fields(includeDeprecated: true) { name description "
         "args(includeDeprecated: true) "
         "{ ...Input } type { ...Reference } isDeprecated deprecationReason } inputFields(includeDeprecated: true) { "
         "...Input } interfaces "
         "{ ...Reference } enumValues(includeDeprecated: true) { name description isDeprecated deprecationReason } "
         "possibleTypes { ...Reference } } "
         "fragment Input on __InputValue { name description type { ...Reference } defaultValue isDeprecated "
         "deprecationReason } "
         "fragment Reference on __Type { " +
         reference + " }";
}

}  // namespace

result<bench_result> run_graphql_catalogue(const bench_options& options) {
  return run_page(options, "graphql-catalogue",
                  {fmt::format("{{ searchProducts(first: 20) {{ nodes {{ {} }} pageInfo {{ endCursor }} }} {} }}",
                               product_fields, cart_in_header),
                   {"/api/catalog/products?limit=20", "/api/cart"}});
}

result<bench_result> run_graphql_product(const bench_options& options) {
  return run_page(
      options, "graphql-product",
      {fmt::format(
           R"({{ product(id: "product-7") {{ {0} }} searchProducts(category: "bench", first: 4) {{ nodes {{ {0} }} }} {1} }})",
           product_fields, cart_in_header),
       {"/api/catalog/products/product-7", "/api/catalog/products?category=bench&limit=4", "/api/cart"}});
}

result<bench_result> run_graphql_orders(const bench_options& options) {
  return run_page(options, "graphql-orders",
                  {fmt::format("{{ myOrders(first: 10) {{ nodes {{ id status placedAt total {{ minor currency }} order "
                               "{{ lines {{ sku name quantity "
                               "unitPrice {{ minor currency }} }} }} payment {{ status }} }} }} {} }}",
                               cart_in_header),
                   {"/api/orders/me?limit=10", "/api/cart"}},
                  true);
}

result<bench_result> run_graphql_validate(const bench_options& options) {
  const edge::contract_book contracts(contracts_of(*tools::whole_program().domains));
  const auto served = graphql::schema_of(contracts, {});
  const auto text = introspection_query();
  const auto begun = wall_seconds();
  double count = 0;
  do {
    const auto written = graphql::parse(text, graphql::limits{}.tokens_max);
    if (!written || !validate(**written, served->types, true).empty()) return check_failed("the document was rejected");
    ++count;
  } while (wall_seconds() < begun + options.seconds);
  return bench_result{.name = "graphql-validate",
                      .value = (wall_seconds() - begun) * 1e6 / count,
                      .unit = "µs",
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"the document is valid"}};
}

}  // namespace bv::bench
