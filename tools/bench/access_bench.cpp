// What it costs to check who comes. The clients run in the same process and their CPU is counted, as in `http`.
#include "actors/shop/commerce/contracts/cart.hpp"
#include "protocols/access/crypto/jwt.hpp"
#include "protocols/edge/door/weigh.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/harness/shopper.hpp"
#include "tools/bench/loads/checked_shop.hpp"

namespace bv::bench {
namespace {

constexpr std::uint32_t access_connections = 64, access_skus = 200, clients_a_connection = 8;

std::string fill_cart(const std::string& who, std::uint32_t connection, std::uint64_t count) {
  if (empties_cart(count / clients_a_connection)) return request_with(who, "DELETE /api/cart");
  return request_with(who, "POST /api/cart/items",
                      R"({"sku":")" + shop::sku((connection + count * 7) % access_skus) + R"(","quantity":1})");
}

/// Of a hundred, none applies; each asks for two or three things.
std::string hundred_rules() {
  std::string text;
  for (int i = 0; i < 100; ++i) {
    const auto n = std::to_string(i);
    const std::string conditions[] = {
        "context.input.quantity > 1 && context.input.sku == \"SKU-" + n + "\"",
        "principal in Role::\"customer\" && resource.id == \"shopper-" + n + "\"",
        "context.wire == \"http\" && principal.tenant == \"t" + n + "\" || context.input.quantity > 5" + n,
        "context.input.sku like \"X" + n + "-*\" && principal.factors < 2"};
    text += std::string(i % 2 ? "permit" : "forbid") +
            " (principal, action == Action::\"cart.addItem\", resource) when { " + conditions[i / 2 % 4] + " };\n";
  }
  return text;
}

}  // namespace

result<bench_result> run_access_http(const bench_options& options) {
  bench_result said{
      .name = "access-http", .reference = "the same in auth mode dev", .durability = "fsync", .seed = options.seed};
  const auto folder = options.folder + "/checked";
  BV_ASSIGN(const auto checked, shop::open(config_with_mode(folder, "jwt")));
  BV_ASSIGN(const auto believing, shop::open(config_with_mode(options.folder + "/believing", "dev")));
  BV_ASSIGN(const auto tokens,
            log_shoppers_in(folder, checked->http_port(), access_connections * clients_a_connection));
  std::vector<std::string> names;
  for (std::size_t i = 0; i < tokens.size(); ++i) names.push_back("X-User-Id: client-shopper-" + std::to_string(i));
  // In turns, for the machine's mood; each goes on with its carts where it has stopped.
  constexpr int turns = 8;
  double rates[2] = {};
  for (auto* one : {believing.get(), checked.get()}) BV_TRY(one->stock(access_skus, 1'000'000));
  std::vector<std::uint64_t> sent(2 * access_connections);
  for (int turn = 0; turn < 2 * turns; ++turn) {
    const std::size_t with_tokens = (turn + turn / 2) % 2;
    BV_ASSIGN(
        const auto outcome,
        run_http_load(
            {(with_tokens ? checked : believing)->http_port()}, access_connections, options.seconds / turns,
            [&](std::uint32_t connection, std::uint64_t) {
              const auto count = sent[with_tokens * access_connections + connection]++;
              return fill_cart(
                  (with_tokens ? tokens : names)[connection * clients_a_connection + count % clients_a_connection],
                  connection, count);
            }));
    if (outcome.failed > 0) return check_failed(std::to_string(outcome.failed) + " requests did not return 2xx");
    if (with_tokens) fill_in(said, outcome, access_connections);
    rates[with_tokens] += outcome.per_second() / turns;
  }
  if (ask_once(checked->http_port(), fill_cart(names[0], 0, 0)))
    return check_failed("the node accepted a user ID without a token");
  said.unit = "requests/s";
  said.value = rates[1];
  said.reference_value = rates[0];
  said.ratio = rates[1] / rates[0];
  said.checks = {"every request returned 2xx", "a request without a token was rejected"};
  return said;
}

result<bench_result> run_access_token(const bench_options& options) {
  constexpr std::uint32_t connections = 32;
  bench_result said{.name = "access-token",
                    .reference = "RS256 signatures by one thread, and nothing else",
                    .durability = "fsync",
                    .seed = options.seed};
  const auto folder = options.folder + "/node";
  BV_ASSIGN(const auto shop, shop::open(config_with_mode(folder, "jwt")));
  BV_ASSIGN(const auto form, form_of_new_client(folder, "service"));
  const auto request = http_request("POST /oauth/token", "service", form, form_type);
  BV_TRY(ask_once(shop->http_port(), request));
  BV_ASSIGN(const auto outcome, run_http_load({shop->http_port()}, connections, options.seconds,
                                              [&](std::uint32_t, std::uint64_t) { return request; }));
  if (outcome.failed > 0) return check_failed(std::to_string(outcome.failed) + " requests got no token");
  fill_in(said, outcome, connections);
  const auto key = access::signature_key::generate("RS256");
  const auto began = std::chrono::steady_clock::now();
  std::chrono::duration<double> took{};
  double signed_count = 0;
  for (; took.count() < options.seconds / 4; took = std::chrono::steady_clock::now() - began)
    signed_count += !key.sign(request).empty();
  said.unit = "tokens/s";
  said.reference_value = signed_count / took.count();
  said.ratio = said.value / *said.reference_value;
  said.checks = {"every request returned a token"};
  return said;
}

result<bench_result> run_access_policy(const bench_options& options) {
  namespace cart = commerce::cart;
  const auto& contract = cart::contract::reflection();
  BV_ASSIGN(auto written, edge::policy::parse(hundred_rules(), "bench"));
  BV_ASSIGN(const auto rules, edge::policy::policies::compile(std::move(written), {{&contract}, {}, {"customer"}}));
  // He has no scope, so that the permits are looked at too.
  const auto who =
      edge::credentials({}).imagine({.shown = edge::proof::token, .principal = "ada", .roles = {"customer"}});
  const auto what = edge::element::command_of(contract, *contract.find_command("addItem"));
  const auto entity = entity_key::trusted(entity_key::default_tenant, "cart", "ada");
  const auto usual = cart::contract::encode(cart::add_item{"SKU-X", 2}),
             caught = cart::contract::encode(cart::add_item{"SKU-96", 2});
  const auto began = std::chrono::steady_clock::now();
  std::chrono::duration<double, std::micro> took{};
  std::uint64_t decisions = 0, without_rule = 0;
  for (; took.count() < options.seconds * 1e6; took = std::chrono::steady_clock::now() - began)
    for (int i = 0; i < 1000; ++i, ++decisions)
      without_rule += rules->decide({who, what, &entity, usual}) == edge::policy::decision{};
  if (without_rule != decisions || !rules->decide({who, what, &entity, caught})->forbids)
    return check_failed("a decision was wrong");
  return bench_result{.name = "access-policy",
                      .value = took.count() / static_cast<double>(decisions),
                      .unit = "us",
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {"no rule applied to the command that was timed", "the 97th rule forbade another"}};
}

}  // namespace bv::bench
