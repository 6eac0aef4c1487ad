#include <doctest/doctest.h>

#include "actors/shop/catalogue/contracts/product_import.hpp"
#include "tests/sim/checkers/history.hpp"

namespace bv::catalogue::product_import {

TEST_CASE("import whole: a batch is settled once before its import is done") {
  for (const std::size_t times : {0, 1, 2}) {
    sim::testing::history told;
    told.log<contract>("spring", {batch_made{"spring", 2, 3, {{}, {}}}});
    for (std::size_t i = 0; i < times; ++i) told.log<contract>("spring", {batch_settled{2}});
    told.log<contract>("spring", {finished{{1, 1}}});
    CHECK(told.judge_by("import_whole").empty() == (times == 1));
  }
}

}  // namespace bv::catalogue::product_import
