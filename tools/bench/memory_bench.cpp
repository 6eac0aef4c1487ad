// The heap that a live cart needs: the difference between a node that keeps all carts and one that keeps few.
#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/closed_loop.hpp"
#include "tools/bench/loads/shop.hpp"

/// jemalloc's, with which the program is linked unless it is built with a sanitizer.
extern "C" int mallctl(const char* name, void* old, std::size_t* old_size, void* set, std::size_t set_size)
    __attribute__((weak));
/// The sanitizers' own allocator's, in a build with one.
extern "C" std::size_t __sanitizer_get_current_allocated_bytes() __attribute__((weak));

namespace bv::bench {
namespace {

namespace cart = commerce::cart;

/// A live cart's share of the heap, from the requirement.
constexpr double live_bytes_max = 2048;
/// On the second node.
constexpr std::uint64_t passivated_per_live = 20;

/// Bytes that the program holds on the heap; unlike the resident size it does not count
/// what the allocator keeps for later.
double heap_bytes() {
  if (__sanitizer_get_current_allocated_bytes != nullptr)
    return static_cast<double>(__sanitizer_get_current_allocated_bytes());
  std::uint64_t epoch = 1;  // jemalloc's figures are those of the last time that this was set
  std::size_t allocated = 0, size = sizeof allocated;
  mallctl("epoch", nullptr, nullptr, &epoch, sizeof epoch);
  mallctl("stats.allocated", &allocated, &size, nullptr, 0);
  return static_cast<double>(allocated);
}

result<void> touch(shop& in, std::uint64_t count) {
  return send_all(in.entities(), filling_in_flight, count, [&](std::uint64_t i) {
    return request<cart::contract>("cart", "shopper-" + std::to_string(i),
                                   cart::add_item{.sku = shop::sku(i % 10), .quantity = 1});
  });
}

struct filled_node {
  double heap_bytes = 0;  ///< what filling it has added
  std::int64_t live_carts = 0;
};

result<filled_node> fill(const bench_options& options, const std::string& folder, std::uint64_t live_max) {
  auto config = quiet_config(folder);
  config.runtime.live_entities_per_shard_max =
      static_cast<std::uint32_t>(std::max<std::uint64_t>(live_max / config.cluster.shards, 1));
  config.runtime.live_entities_bytes_max = SIZE_MAX / 2;  // only the count limits them
  BV_ASSIGN(const auto shop, shop::open(config));
  BV_TRY(shop->stock(10, 1'000'000));
  const auto before = heap_bytes();
  BV_TRY(touch(*shop, options.scale));
  BV_TRY(shop->wait_until_level());
  return filled_node{heap_bytes() - before, shop->node().metrics().entities_live};
}

}  // namespace

/// Both nodes get the same commands, so their write buffers and caches cancel out.
result<bench_result> run_memory(const bench_options& options) {
  bench_result said{.name = "memory", .unit = "bytes/aggregate", .durability = "fsync", .seed = options.seed};
  BV_ASSIGN(const auto all, fill(options, options.folder + "/live", options.scale * 2));
  BV_ASSIGN(const auto few, fill(options, options.folder + "/passivated", options.scale / passivated_per_live));
  if (all.live_carts < static_cast<std::int64_t>(options.scale) || all.live_carts <= few.live_carts)
    return check_failed("not all carts were live when memory was measured, or --scale is too small");
  said.value = (all.heap_bytes - few.heap_bytes) / static_cast<double>(all.live_carts - few.live_carts);
  const auto buffers_mib = (all.heap_bytes - said.value * static_cast<double>(all.live_carts)) / (1 << 20);
  said.checks = {std::to_string(all.live_carts) + " carts were live on one node, and " +
                     std::to_string(few.live_carts) + " on the other",
                 std::to_string(std::lround(buffers_mib)) + " MiB of write buffers and caches are not included"};
  if (said.value > live_bytes_max) said.checks.push_back("ABOVE the target of 2048 bytes per live cart");
  return said;
}

}  // namespace bv::bench
