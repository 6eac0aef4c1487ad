// How long a node takes from start to ready, with many carts on its disk and with few: it must not matter. And how
// long an entity that was much in use then takes to come back.
#include <functional>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/harness/shopper.hpp"
#include "tools/bench/loads/shop.hpp"

namespace bv::bench {
namespace {

namespace cart = commerce::cart;

result<void> fill(const std::string& folder, std::uint64_t carts) {
  BV_ASSIGN(const auto shop, shop::open(quiet_config(folder)));
  BV_TRY(shop->stock(10, 1'000'000));
  return send_all(shop->entities(), filling_in_flight, carts, [&](std::uint64_t i) {
    return request<cart::contract>("cart", "shopper-" + std::to_string(i),
                                   cart::add_item{.sku = shop::sku(i % 10), .quantity = 1});
  });
}

result<double> time_to_ready(const std::string& folder, std::uint64_t carts) {
  const auto began = wall_seconds();
  BV_ASSIGN(const auto shop, shop::open(quiet_config(folder)));
  const auto took = wall_seconds() - began;
  BV_ASSIGN(const auto last, shop->look<cart::contract>("cart", "shopper-" + std::to_string(carts - 1)));
  if (last.lines.size() != 1) return check_failed("the last cart is not as it was left");
  return took;
}

/// Median of the first look at each of these carts, in ms.
result<double> first_looks_ms(std::uint16_t port, const std::string& family, std::uint32_t carts) {
  std::vector<float> took_ms;
  for (std::uint32_t i = 0; i < carts; ++i) {
    const auto began = wall_seconds();
    BV_TRY(ask_once(port, http_request("GET /api/cart", family + std::to_string(i))));
    took_ms.push_back(static_cast<float>((wall_seconds() - began) * 1e3));
  }
  return quantile(took_ms, 0.5);
}

}  // namespace

result<bench_result> run_recovery(const bench_options& options) {
  bench_result said{.name = "recovery",
                    .unit = "s",
                    .reference = "the same with a hundredth of the carts",
                    .durability = "fsync",
                    .seed = options.seed};
  const auto many = options.folder + "/many", few = options.folder + "/few";
  BV_TRY(fill(many, options.scale));
  BV_TRY(fill(few, options.scale / 100));
  BV_ASSIGN(said.value, time_to_ready(many, options.scale));
  BV_ASSIGN(said.reference_value, time_to_ready(few, options.scale / 100));
  said.ratio = said.value / *said.reference_value;
  said.checks = {"the last of " + std::to_string(options.scale) + " carts is as it was left"};
  return said;
}

result<bench_result> run_recovery_hot(const bench_options& options) {
  constexpr std::uint32_t carts = 16;
  BV_ASSIGN(const auto world, bench_nodes::start(options.folder + "/nodes", 1, cluster_shards));
  const auto port = world->ports().front();
  // With ids, which an entity remembers: they make its snapshot large, and so rare.
  const auto change = [&](const std::string& family, std::uint32_t which, std::uint64_t count) {
    const auto who = family + std::to_string(which) + "\r\nIdempotency-Key: " + std::to_string(count);
    if (empties_cart(count)) return http_request("DELETE /api/cart", who);
    return http_request("POST /api/cart/items", who, R"({"sku":")" + world->skus().front() + R"("})");
  };
  for (std::uint32_t i = 0; i < carts; ++i) BV_TRY(ask_once(port, change("cold-", i, 0)));
  BV_ASSIGN(const auto load, run_http_load({port}, carts, options.seconds, std::bind_front(change, "hot-")));
  if (load.failed > 0) return check_failed(std::to_string(load.failed) + " requests did not return 2xx");
  auto& node = world->nodes()[0];
  node.kill();
  BV_TRY(node.start());
  BV_TRY(node.wait_until_ready(std::chrono::minutes{1}));
  bench_result said{.name = "recovery-hot",
                    .unit = "ms",
                    .reference = "the same for a cart of one command",
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(said.reference_value, first_looks_ms(port, "cold-", carts));
  BV_ASSIGN(said.value, first_looks_ms(port, "hot-", carts));
  said.ratio = said.value / *said.reference_value;
  said.checks = {"each cart answers again, after " + std::to_string(load.accepted / carts) + " commands"};
  BV_TRY(world->stop());
  return said;
}

}  // namespace bv::bench
