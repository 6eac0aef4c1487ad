#include "tools/bench/loads/carts.hpp"

#include "actors/shop/commerce/contracts/cart.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/harness/shopper.hpp"

namespace bv::bench {
namespace {

namespace cart = commerce::cart;

constexpr std::uint64_t carts_a_slot = 10'000 / carts_in_flight + 1;

std::string cart_in_use(std::uint64_t number) { return "shopper-" + std::to_string(number); }

}  // namespace

result<void> empty_carts(shop& in) {
  return send_all(in.entities(), carts_in_flight, carts_in_flight * carts_a_slot,
                  [](std::uint64_t i) { return request<cart::contract>("cart", cart_in_use(i), cart::clear{}); });
}

result<loop_outcome> fill_and_empty_carts(shop& in, double seconds) {
  const auto events_before = in.node().metrics().events;
  // Each slot walks its own carts, so that what a cart holds follows from how often it was asked.
  const auto outcome =
      run_closed_loop(in.entities(), carts_in_flight, seconds, [&](std::uint32_t slot, std::uint64_t count) {
        const auto id = cart_in_use(slot * carts_a_slot + count % carts_a_slot);
        const auto visit = count / carts_a_slot;
        if (empties_cart(visit)) return request<cart::contract>("cart", id, cart::clear{});
        return request<cart::contract>("cart", id,
                                       cart::add_item{.sku = shop::sku((slot + count * 7) % cart_skus), .quantity = 1});
      });
  if (outcome.failed > 0 || outcome.rejected > 0)
    return check_failed(std::to_string(outcome.failed) + " commands failed, " + std::to_string(outcome.rejected) +
                        " were rejected");
  if (in.node().metrics().events - events_before != outcome.accepted)
    return check_failed("the node's event count differs from the clients' count");
  return outcome;
}

}  // namespace bv::bench
