// covers: actors/shared/providers/sagas/payment_gate.cpp runtime/mirror/forced_promotion.hpp
#include "actors/shared/providers/contracts/payment_hold.hpp"
#include "actors/shared/providers/contracts/reconciliation.hpp"
#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "runtime/mirror/forced_promotion.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::providers {
bv::domain domain();

namespace {

using namespace std::chrono_literals;

runtime::settings after_forced_promotion() {
  runtime::settings chosen;
  runtime::set_forced_promotion(chosen, {7, test::told_clock().now()});
  return chosen;
}

struct promoted_shop : test::hand_run_node {
  promoted_shop(const bv::domain& providers, const runtime::settings& chosen)
      : hand_run_node({commerce::domain(), providers}, {.approve_percent = 100}, storage::completion::at_once, chosen) {
    namespace cart = commerce::cart;
    const commerce::product::create mug{
        .sku = "MUG", .name = "Mug", .category = "kitchen", .price = {25'00, "USD"}, .initial_stock = 5};
    tell<commerce::product::contract>("p1", mug);
    tell<cart::contract>("ada", cart::add_item{.sku = "MUG", .quantity = 1});
    tell<cart::contract>("ada", cart::checkout{.order_id = "o-1"});
  }

  commerce::order::status order_after(duration time_span) {
    for (duration passed{}; passed < time_span; passed += 500ms) advance(500ms);
    return look<commerce::order::contract>("o-1").status;
  }
  [[nodiscard]] std::uint64_t provider_calls() const {
    return application.engine().services.at("payment-processor")->measured().calls.value();
  }
};

}  // namespace

TEST_CASE("payment gate: after a forced promotion, a reconciliation runs by itself and payments resume") {
  promoted_shop shop(domain(), after_forced_promotion());
  CHECK(shop.order_after(10s) == commerce::order::status::paid);
  const auto hold = shop.look<payment_hold::contract>("main");
  CHECK_FALSE(hold.held);
  CHECK_FALSE(hold.overridden);
  CHECK(shop.look<reconciliation::contract>(hold.reconciliation).status == reconciliation::status::done);
  CHECK_FALSE(shop.application.holds_calls());
}

TEST_CASE("payment gate: without a reconciliation, a checkout waits until an operator releases the hold") {
  auto never_reconciles = domain();
  never_reconciles.reactions.clear();
  promoted_shop shop(never_reconciles, after_forced_promotion());
  CHECK(shop.order_after(2min) == commerce::order::status::pending);
  CHECK(shop.provider_calls() == 0);
  CHECK(shop.application.holds_calls());
  shop.tell<payment_hold::contract>("main", payment_hold::release{});
  CHECK(shop.order_after(10s) == commerce::order::status::paid);
  CHECK_FALSE(shop.application.holds_calls());
}

TEST_CASE("payment gate: a node without a forced promotion has none") {
  promoted_shop shop(domain(), {});
  CHECK(shop.order_after(1s) == commerce::order::status::paid);
  CHECK(shop.application.engine().gates.empty());
  CHECK(shop.look<payment_hold::contract>("main").epoch == 0);
}

}  // namespace bv::providers
