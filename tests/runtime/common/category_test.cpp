#include "runtime/common/category.hpp"

#include <doctest/doctest.h>

namespace common_tests {

using namespace bv::common;

TEST_CASE("category: one is in itself and in those above it") {
  for (const auto* above : {"", "kuche", "Küche>MUGS "}) CHECK(is_in_category("Küche > Mugs", above));
  for (const auto* other : {"Kü", "Mugs", "Küche > Mugs > Tall"}) CHECK_FALSE(is_in_category("Küche > Mugs", other));
}

}  // namespace common_tests
