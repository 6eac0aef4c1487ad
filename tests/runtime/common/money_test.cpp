#include "runtime/common/money.hpp"

#include <doctest/doctest.h>

#include <limits>

namespace common_tests {

using namespace bv;
using namespace bv::common;

namespace {

constexpr auto most = std::numeric_limits<std::int64_t>::max();
constexpr auto least = std::numeric_limits<std::int64_t>::min();

}  // namespace

TEST_CASE("money: sums and products that do not fit are refused") {
  CHECK(plus({most, "USD"}, {1, "USD"}).error().code == "amount_too_large");
  CHECK(minus({least, "USD"}, {1, "USD"}).error().code == "amount_too_large");
  CHECK(times({most, "USD"}, 2).error().code == "amount_too_large");
  CHECK(plus({most - 1, "USD"}, {1, "USD"}) == money{most, "USD"});
  CHECK(minus({5, "USD"}, {7, "USD"}) == money{-2, "USD"});
}

TEST_CASE("money: currencies do not mix") {
  CHECK(plus({1, "USD"}, {1, "EUR"}).error().code == "currency_mixed");
  CHECK(minus({1, "USD"}, {1, "EUR"}).error().code == "currency_mixed");
}

TEST_CASE("money: people read it in units and cents") {
  CHECK(to_text({12'50, "USD"}) == "12.50 USD");
  CHECK(to_text({5, "USD"}) == "0.05 USD");
  CHECK(to_text({-12'05, "EUR"}) == "-12.05 EUR");
  CHECK(to_text({least, "USD"}) == "-92233720368547758.08 USD");
}

}  // namespace common_tests
