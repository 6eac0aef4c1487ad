// covers: actors/shop/catalogue/domain.cpp actors/shop/catalogue/views/import_faults.cpp
#include <doctest/doctest.h>

#include "actors/shop/catalogue/catalogue.hpp"
#include "actors/shop/catalogue/contracts/import_faults.hpp"
#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "base/hash.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::catalogue::product_import {

TEST_CASE("batch: a product that refuses its line holds the others not back, and is told of") {
  test::hand_run_node here({commerce::domain(), catalogue::domain()});
  const auto id_of_mug = "p-" + to_hex(hash128("MUG/"));
  here.tell<commerce::product::contract>(id_of_mug, commerce::product::create{"SQUATTER", "a", "", "c", {1, "USD"}});
  const std::string csv =
      "sku,name,category,price,initialStock\nPAN,Pan,c,1,5\nMUG,Mug,c,1,5\nPOT,Pot,c,1,5\nLID,,c,1,5\n";
  here.tell<contract>("spring", begin{.size_bytes = csv.size(), .currency = "USD"});
  here.tell<contract>("spring", append{0, csv});
  here.advance(std::chrono::seconds{1});
  CHECK(here.look<contract>("spring").status == status::done);
  CHECK(here.look<commerce::inventory::contract>("POT").available == 5);
  const auto faults = here.answer<import_faults::fault_page>(import_faults::list_import_faults{"spring"}).items;
  REQUIRE(faults.size() == 2);
  CHECK(faults[0].code == "product_exists");
  CHECK(std::tuple(faults[1].line, faults[1].sku, faults[1].column) == std::tuple(5U, "LID", "name"));
}

}  // namespace bv::catalogue::product_import
