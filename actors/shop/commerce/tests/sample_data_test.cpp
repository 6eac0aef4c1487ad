#include "actors/shop/commerce/rules/sample_data.hpp"

#include <algorithm>
#include <set>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "base/schema/contract.hpp"
#include "include/bitvelocity/testing.hpp"
#include "tests/runtime/common/read_model.hpp"

using namespace bv;
using namespace bv::commerce;
using namespace bv::test;

TEST_CASE("sample data: about forty products of five categories or more, each accepted") {
  const auto type = make_product();
  const known_facts none;
  std::set<std::string> skus, categories, ids, command_ids;
  for (const auto& request : sample_catalogue()) {
    CAPTURE(request.entity.text());
    const auto state = type->create();
    REQUIRE(type->handle(*state, request.command, {start, request.entity, 0, "", request.command_id, 0, none}));
    product::state made;
    REQUIRE(product::contract::decode(type->encode(*state), made));
    skus.insert(made.sku);
    categories.insert(made.category);
    ids.insert(request.entity.text());
    command_ids.insert(request.command_id);
  }
  CHECK(skus.size() >= 40);
  CHECK(skus.count("MUG-1") == 1);
  CHECK(categories.size() >= 5);
  CHECK(ids.size() == skus.size());
  CHECK(command_ids.size() == skus.size());
}

TEST_CASE("sample data: it is the same every time") {
  const auto once = sample_catalogue(), again = sample_catalogue();
  REQUIRE(once.size() == again.size());
  for (std::size_t i = 0; i < once.size(); ++i) {
    CHECK(once[i].entity == again[i].entity);
    CHECK(once[i].command == again[i].command);
    CHECK(once[i].command_id == again[i].command_id);
  }
}

TEST_CASE("commerce: a node gets all aggregates, projections and queries") {
  // Whoever adds one to the domain changes nothing here.
  const auto has_all = [](const std::set<std::string>& there, const std::set<std::string>& wanted) {
    return std::ranges::includes(there, wanted);
  };
  std::set<std::string> hosted;
  for (const auto& one : aggregates()) hosted.insert(one->contract().name());
  CHECK(has_all(hosted, {"cart", "inventory", "order", "payment", "product"}));
  std::set<std::string> served;
  std::size_t queries = 0;
  for (const auto& one : commerce::domain().views) {
    served.insert(one.rules->name());
    queries += one.queries.size();
  }
  CHECK(has_all(served, {"stock_view", "product_search", "orders_by_customer", "payments_by_customer"}));
  CHECK(queries >= 5);
}
