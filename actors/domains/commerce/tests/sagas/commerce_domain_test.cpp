// covers: actors/domains/commerce/domain.cpp, sagas/engine/application.cpp, sagas/engine/domain.cpp
#include "actors/domains/commerce/commerce.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>

#include "actors/domains/commerce/contracts/cart.hpp"
#include "actors/domains/commerce/contracts/inventory.hpp"
#include "actors/domains/commerce/contracts/order.hpp"
#include "actors/domains/commerce/contracts/product.hpp"
#include "sagas/processor/mock.hpp"
#include "tests/sagas/hand_run_node.hpp"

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
