#pragma once

#include <vector>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/product_search.hpp"
#include "base/schema/sagas/saga.hpp"
#include "base/schema/sagas/saga_list.hpp"
#include "tools/repl/terminal/vocabulary.hpp"

namespace bv::repl::test {

/// What a node of the shop hosts, as far as these tests need it.
struct shop_contracts {
  std::vector<const schema::aggregate_contract*> aggregates{&commerce::cart::contract::reflection(),
                                                            &commerce::order::contract::reflection(),
                                                            &sagas::run::contract::reflection()};
  std::vector<const schema::query_contract*> queries{&contract_of(commerce::product_search::search_products{}),
                                                     &contract_of(sagas::saga_list::list_sagas{}),
                                                     &contract_of(sagas::saga_list::list_dead_letters{})};

  [[nodiscard]] vocabulary words() const {
    return {.aggregates = aggregates,
            .queries = queries,
            .globals = {"my_cart", "total"},
            .actors = {},
            .ids = [](std::string_view type) {
              return type == "cart" ? std::vector<std::string>{"alice", "albert", "bob"} : std::vector<std::string>{};
            }};
  }
};

}  // namespace bv::repl::test
