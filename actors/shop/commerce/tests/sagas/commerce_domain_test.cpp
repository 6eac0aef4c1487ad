// covers: actors/shop/commerce/domain.cpp, sagas/engine/application.cpp, sagas/engine/domain.cpp
#include "actors/shop/commerce/commerce.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>

#include "actors/shared/processor/mock.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace commerce_sagas_tests {

using namespace bv;
using namespace std::chrono_literals;

namespace {

namespace cart = commerce::cart;
namespace inventory = commerce::inventory;
namespace order = commerce::order;
namespace product = commerce::product;

struct shop : test::hand_run_node {
  shop() : hand_run_node({commerce::domain()}, {.approve_percent = 100}) {}
};

}  // namespace

TEST_CASE("application: hosts the aggregates of its domains and the sagas") {
  const shop here;
  std::set<std::string> types;
  for (const auto* contract : here.application.contracts()) types.insert(contract->name());
  CHECK(
      std::ranges::includes(types, std::set<std::string>{"cart", "inventory", "order", "payment", "product", "saga"}));
  std::set<std::string> followed;
  for (const auto& one : here.node->metrics().projections) followed.insert(one.name);
  CHECK(followed.contains("stock_view"));
  CHECK(followed.contains("saga_list"));
  std::set<std::string> cursors;
  for (const auto& one : here.node->metrics().subscriptions) cursors.insert(one.name);
  CHECK(cursors == std::set<std::string>{"commerce", "invoices"});
  CHECK_FALSE(here.application.queries([&](std::string_view name) { return here.node->projection_of(name); }).empty());
}

TEST_CASE("shop: a cart that is checked out becomes a paid order, on the real runtime") {
  shop here;
  here.tell<product::contract>(
      "p1", product::create{
                .sku = "MUG-1", .name = "Mug", .category = "kitchen", .price = {1250, "USD"}, .initial_stock = 10});
  here.tell<cart::contract>("ada", cart::add_item{.sku = "MUG-1", .quantity = 2});
  here.tell<cart::contract>("ada", cart::checkout{"o1"});
  here.advance(2s);
  CHECK(here.look<order::contract>("o1").status == order::status::paid);
  const auto shelf = here.look<inventory::contract>("MUG-1");
  CHECK(shelf.available == 8);
  CHECK(shelf.reserved == 0);
  CHECK(shelf.sold == 2);
  CHECK(here.look<cart::contract>("ada").lines.empty());
  CHECK(here.application.engine().measured.completed.value() == 1);
}

TEST_CASE("shop: a lone checkout takes three sequential fsyncs, and each call to the provider follows one") {
  test::hand_run_node here({commerce::domain()}, {.approve_percent = 100}, storage::completion::by_hand);
  here.tell<product::contract>(
      "p1", product::create{
                .sku = "MUG-1", .name = "Mug", .category = "kitchen", .price = {1250, "USD"}, .initial_stock = 10});
  here.tell<cart::contract>("ada", cart::add_item{.sku = "MUG-1", .quantity = 2});
  here.holds_writes = true;
  bool accepted = false, finished = false;
  here.node->entities().ask({.entity = entity_key::trusted("default", "cart", "ada"),
                             .command = cart::contract::encode(cart::command(cart::checkout{"o1"})),
                             .from = {.principal = "ada", .source = runtime::origin::node}},
                            [&](const result<runtime::receipt>& outcome) { accepted = outcome.has_value(); });
  here.node->entities().view(
      {.entity = entity_key::trusted("default", "saga", "checkout-o1"), .at_least = 1, .when_finished = true},
      [&](const result<runtime::entity_view>& seen) { finished = seen.has_value(); });

  for (std::uint64_t fsyncs = 0; fsyncs < 3; ++fsyncs) {
    CAPTURE(fsyncs);
    here.run();
    here.advance(200ms);  // the provider responds, and reactions read past the events that they do not want
    std::uint64_t provider_calls = 0;
    for (const auto& [name, service] : here.application.engine().services)
      provider_calls += service->measured().calls.value();
    CHECK(provider_calls == fsyncs);
    CHECK(accepted == (fsyncs > 0));
    CHECK_FALSE(finished);
    for (storage::shard_id shard{0}; shard.value < 4; ++shard.value)
      CHECK(here.store.log->read_cursor("commerce", shard).value().value <= here.node->events().end(shard).value);
    here.disk.commit();
  }
  here.run();
  CHECK(finished);
  here.holds_writes = false;
  CHECK(here.look<order::contract>("o1").status == order::status::paid);
}

}  // namespace commerce_sagas_tests
