// Add-to-cart as a client sends it: JSON, or protobuf, over keep-alive connections. The clients run in the same process and their CPU
// is counted; the reference pays for them as well.
#include "actors/shop/commerce/contracts/cart.hpp"
#include "protocols/grpc/protobuf/wire.hpp"
#include "protocols/http/settings.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/grpc_wire.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/harness/shopper.hpp"
#include "tools/bench/loads/shop.hpp"
#include "tools/bench/loads/shop_meter.hpp"

namespace bv::bench {
namespace {

namespace cart = commerce::cart;

constexpr std::uint32_t skus_for_sale = 200;
/// Each connection walks its own carts.
constexpr std::uint64_t carts_per_connection = 157;

std::string shopper_of(std::uint32_t connection, std::uint64_t count) {
  return "shopper-" + std::to_string(connection * carts_per_connection + count % carts_per_connection);
}

std::string add_to_cart(std::uint32_t connection, std::uint64_t count) {
  const auto shopper = shopper_of(connection, count);
  if (empties_cart(count / carts_per_connection)) return http_request("DELETE /api/cart", shopper);
  return http_request("POST /api/cart/items", shopper,
                      R"({"sku":")" + shop::sku((connection + count * 7) % skus_for_sale) + R"(","quantity":1})");
}

std::string ask_for_health(std::uint32_t connection, std::uint64_t count) {
  return http_request("GET /healthz", shopper_of(connection, count));
}

std::string add_to_cart_by_grpc(std::uint32_t connection, std::uint64_t count) {
  const auto shopper = shopper_of(connection, count);
  if (empties_cart(count / carts_per_connection))
    return grpc_request(count, "ecommerce.cart.v1.CartService/Clear", shopper, {});
  std::string message;
  grpc::put_text(message, 1, shop::sku((connection + count * 7) % skus_for_sale));
  grpc::put_number(message, 2, 1);
  return grpc_request(count, "ecommerce.cart.v1.CartService/AddItem", shopper, message);
}

using request_maker = std::string (*)(std::uint32_t connection, std::uint64_t count);

result<bench_result> run_beside(const bench_options& options, bench_result said, request_maker reference,
                                request_maker measured, const wire_form& form) {
  auto config = quiet_config(options.folder + "/node");
  config.of<http::settings>().enabled = true;
  config.of<http::settings>().listen.port = 0;
  BV_ASSIGN(const auto shop, shop::open(config));
  BV_TRY(shop->stock(skus_for_sale, 1'000'000));
  const auto connections = options.clients;
  // Before and after, for the machine's mood. Each load has shoppers of its own, whose carts are empty.
  const auto load = [&](std::uint32_t number, double seconds, request_maker next, const wire_form& in) {
    return run_http_load(
        {shop->http_port()}, connections, seconds,
        [=](std::uint32_t connection, std::uint64_t count) { return next(number * connections + connection, count); },
        in);
  };
  BV_ASSIGN(const auto before, load(1, options.seconds / 4, reference, plain_http()));
  BV_ASSIGN(auto meter, shop_meter::start(*shop, options.seconds));
  const auto events_before = shop->node().metrics().events;
  BV_ASSIGN(const auto outcome, load(0, options.seconds, measured, form));
  BV_ASSIGN(const auto totals, meter.finish(outcome.accepted));
  const auto events = shop->node().metrics().events - events_before;
  BV_ASSIGN(const auto after, load(2, options.seconds / 4, reference, plain_http()));
  fill_in(said, outcome, connections);
  fill_in(said, totals, outcome.accepted);
  said.unit = "requests/s";
  said.durability = "fsync";
  said.seed = options.seed;
  said.reference_value = (before.per_second() + after.per_second()) / 2;
  said.ratio = said.value / *said.reference_value;
  if (const auto failed = outcome.failed + before.failed + after.failed; failed > 0)
    return check_failed(std::to_string(failed) + " requests were rejected");
  if (events != outcome.accepted) return check_failed("the node's event count differs from the clients' count");
  said.checks = {"every request was accepted", "one event in the log for each"};
  return said;
}

}  // namespace

result<bench_result> run_http(const bench_options& options) {
  return run_beside(options, {.name = "http", .reference = "the same server answering /healthz"}, ask_for_health,
                    add_to_cart, plain_http());
}

result<bench_result> run_grpc_commands(const bench_options& options) {
  return run_beside(options, {.name = "grpc-commands", .reference = "the same by REST"}, add_to_cart,
                    add_to_cart_by_grpc, plain_grpc());
}

}  // namespace bv::bench
