// What the shop's commands and checkouts cost with many carts on the disk, and with many shards.
#include <algorithm>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/growth/growth.hpp"
#include "tools/bench/loads/carts.hpp"
#include "tools/bench/loads/checkouts.hpp"

namespace bv::bench {
namespace {

namespace cart = commerce::cart;

std::string stored_cart(std::uint64_t number) { return "stored-" + std::to_string(number); }
std::string sku_in(std::uint64_t stored) { return shop::sku(stored % checkout_skus); }

result<void> store_carts(shop& in, std::uint64_t from, std::uint64_t until) {
  BV_TRY(send_all(in.entities(), filling_in_flight, until - from, [&](std::uint64_t i) {
    return request<cart::contract>("cart", stored_cart(from + i),
                                   cart::add_item{.sku = sku_in(from + i), .quantity = 1});
  }));
  return in.wait_until_level();
}

/// The loads of `commands` and of `checkout`.
result<void> add_usual_loads(growth& found, std::uint64_t size, shop& in, checkout_load& buyers) {
  BV_TRY(empty_carts(in));
  BV_ASSIGN(const auto commands, fill_and_empty_carts(in, found.seconds_a_point()));
  BV_TRY(found.add("a command to a cart in use", size, commands));
  BV_TRY(in.wait_until_level());
  BV_ASSIGN(const auto checkouts, buyers.run(found.seconds_a_point()));
  found.add("a checkout", size, 1e6 / checkouts.value, "us");
  return in.wait_until_level();
}

const std::vector<std::string> checks_of_usual_loads{"every command was accepted",
                                                     "orders, payments and inventory agree"};

}  // namespace

result<bench_result> run_growth_entities(const bench_options& options) {
  growth found("growth-entities", "carts stored", options);
  BV_ASSIGN(const auto store, shop::open(quiet_config(options.folder + "/node")));
  BV_TRY(store->stock(checkout_skus, checkout_units));
  checkout_load buyers(*store);
  std::uint64_t stored = 0;
  for (const auto carts : found.sizes()) {
    BV_TRY(store_carts(*store, std::exchange(stored, carts), carts));
    BV_TRY(add_usual_loads(found, carts, *store, buyers));
    BV_TRY(found.add("a command to any stored cart", carts,
                     run_closed_loop(store->entities(), carts_in_flight, found.seconds_a_point(),
                                     [&](std::uint32_t slot, std::uint64_t nth) {
                                       const auto which = any_of(carts, slot, nth);
                                       return request<cart::contract>(
                                           "cart", stored_cart(which),
                                           cart::set_quantity{
                                               .sku = sku_in(which),
                                               .quantity = static_cast<std::uint32_t>(2 + (slot + nth) % 9)});
                                     })));
  }
  return std::move(found).told(checks_of_usual_loads);
}

result<bench_result> run_growth_shards(const bench_options& options) {
  growth found("growth-shards", "shards", options);
  for (const std::uint16_t shards : {1, 4, 16, 64}) {
    auto config = quiet_config(options.folder + "/" + std::to_string(shards));
    config.cluster.shards = shards;
    BV_ASSIGN(const auto store, shop::open(config));
    BV_TRY(store->stock(checkout_skus, checkout_units));
    checkout_load buyers(*store);
    BV_TRY(add_usual_loads(found, shards, *store, buyers));
  }
  return std::move(found).told(checks_of_usual_loads);
}

}  // namespace bv::bench
