// Add-to-cart as a program sends it: Cap'n Proto over one connection of the client library,
// beside HTTP in the same run. Both clients are in this process, and their CPU is counted.
#include "actors/shop/commerce/contracts/cart.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/rpc/client/remote_client.hpp"
#include "protocols/rpc/server/settings.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/harness/shopper.hpp"
#include "tools/bench/loads/shop.hpp"

namespace bv::bench {
namespace {

namespace cart = commerce::cart;

constexpr std::uint32_t rpc_skus = 200;
constexpr std::uint64_t carts_per_slot = 40;

std::string slot_shopper(std::uint32_t slot, std::uint64_t count) {
  return "shopper-" + std::to_string(slot * carts_per_slot + count % carts_per_slot);
}

runtime::command_request by_rpc(std::uint32_t slot, std::uint64_t count) {
  const auto shopper = slot_shopper(slot, count);
  if (empties_cart(count / carts_per_slot)) return request<cart::contract>("cart", shopper, cart::clear{});
  return request<cart::contract>("cart", shopper,
                                 cart::add_item{.sku = shop::sku((slot + count * 7) % rpc_skus), .quantity = 1});
}

std::string by_http(std::uint32_t slot, std::uint64_t count) {
  const auto shopper = slot_shopper(slot, count);
  if (empties_cart(count / carts_per_slot)) return http_request("DELETE /api/cart", shopper);
  return http_request("POST /api/cart/items", shopper,
                      R"({"sku":")" + shop::sku((slot + count * 7) % rpc_skus) + R"(","quantity":1})");
}

struct both_ways {
  loop_outcome rpc, http;
};

/// HTTP before and after RPC, for the machine's mood; its figures are those of both times together.
result<both_ways> measure(const bench_options& options, std::uint32_t in_flight) {
  auto config = quiet_config(options.folder + "/node");
  config.of<http::settings>().enabled = config.of<rpc::settings>().enabled = true;
  config.of<http::settings>().listen.port = config.of<rpc::settings>().listen.port = 0;
  BV_ASSIGN(const auto shop, shop::open(config));
  BV_TRY(shop->stock(rpc_skus, 1'000'000));
  BV_ASSIGN(const auto client, rpc::remote_client::connect("127.0.0.1:" + std::to_string(shop->rpc_port())));
  BV_ASSIGN(const auto before, run_http_load({shop->http_port()}, in_flight, options.seconds / 4, by_http));
  both_ways seen{.rpc = run_closed_loop(client->entities(), in_flight, options.seconds / 2, by_rpc), .http = {}};
  BV_ASSIGN(seen.http, run_http_load({shop->http_port()}, in_flight, options.seconds / 4, by_http));
  seen.http.accepted += before.accepted;
  seen.http.failed += before.failed;
  seen.http.seconds += before.seconds;
  seen.http.p50_ms = (seen.http.p50_ms + before.p50_ms) / 2;
  if (seen.rpc.failed + seen.rpc.rejected + seen.http.failed > 0)
    return check_failed(std::to_string(seen.rpc.failed + seen.rpc.rejected) + " commands by RPC and " +
                        std::to_string(seen.http.failed) + " by HTTP were not accepted");
  return seen;
}

}  // namespace

result<bench_result> run_rpc_throughput(const bench_options& options) {
  constexpr std::uint32_t in_flight = 256;
  bench_result said{.name = "rpc-throughput",
                    .reference = "the same commands over 256 HTTP connections",
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(const auto seen, measure(options, in_flight));
  fill_in(said, seen.rpc, in_flight);
  said.reference_value = seen.http.per_second();
  said.ratio = said.value / *said.reference_value;
  said.checks = {"every command was accepted"};
  return said;
}

result<bench_result> run_rpc_latency(const bench_options& options) {
  bench_result said{.name = "rpc-latency",
                    .reference = "p50 of the same commands over one HTTP connection",
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(const auto seen, measure(options, 1));
  fill_in(said, seen.rpc, 1);
  said.unit = "ms";
  said.value = seen.rpc.p50_ms;
  said.reference_value = seen.http.p50_ms;
  said.ratio = said.value / *said.reference_value;
  said.checks = {"every command was accepted"};
  return said;
}

}  // namespace bv::bench
