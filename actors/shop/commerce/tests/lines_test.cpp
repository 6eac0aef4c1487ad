#include "actors/shop/commerce/rules/lines.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <limits>

using namespace bv;
using namespace bv::commerce;

TEST_CASE("lines: their total is the sum of quantity times price") {
  CHECK(rc::check([] {
    lines made;
    std::int64_t expected = 0;
    const auto count = *rc::gen::inRange(1, 50);
    for (int i = 0; i < count; ++i) {
      const auto quantity = *rc::gen::inRange<std::uint32_t>(1, 11);
      const auto price = *rc::gen::inRange<std::int64_t>(1, unit_price_max_minor + 1);
      made.put({"SKU-" + std::to_string(i), "", quantity, {price, "USD"}});
      expected += price * quantity;
    }
    RC_ASSERT(total_of(made) == money(expected, "USD"));
  }));
}

TEST_CASE("lines: what has no price, or an absurd one, has no total") {
  for (const auto price :
       {std::int64_t{0}, std::int64_t{-1}, unit_price_max_minor + 1, std::numeric_limits<std::int64_t>::max()})
    CHECK(total_of({{"A", "A", 10, {price, "USD"}}}).error().code == "price_out_of_range");
}
