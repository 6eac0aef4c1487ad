// The parts of the benchmark harness that need the shop.
#include <string>
#include <thread>

#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/rules/sample_data.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/closed_loop.hpp"
#include "tools/bench/loads/shop.hpp"

namespace bv::bench {

std::size_t sample_product_count() { return commerce::sample_catalogue().size(); }

result<void> shop::stock(std::uint32_t count, std::uint32_t units) {
  namespace product = commerce::product;
  namespace inventory = commerce::inventory;
  constexpr std::uint32_t in_flight = 512;
  constexpr double catch_up_seconds_max = 60;
  const common::money price{1250, "USD"};
  BV_TRY(send_all(entities(), in_flight, count, [&](std::uint64_t i) {
    return request<product::contract>(
        "product", "product-" + std::to_string(i),
        product::create{
            .sku = sku(i), .name = "Benchmark goods", .category = "bench", .price = price, .initial_stock = units});
  }));
  BV_TRY(send_all(entities(), in_flight, count, [&](std::uint64_t i) {
    return request<inventory::contract>(
        "inventory", sku(i), inventory::initialise{.product_id = "product-" + std::to_string(i), .quantity = units});
  }));
  const auto deadline = wall_seconds() + catch_up_seconds_max;
  while (node().projection_of("stock_view")->status().events_behind > 0) {
    if (wall_seconds() > deadline)
      return failure(error_kind::timeout, "stock_view_behind", "the stock view did not catch up during set-up");
    std::this_thread::yield();
  }
  return {};
}

}  // namespace bv::bench
