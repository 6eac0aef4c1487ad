#include "actors/wallet/rules/account_names.hpp"

#include <doctest/doctest.h>

namespace payments_tests {

using namespace bv::payments;

TEST_CASE("account names: no id can be of two kinds of owner") {
  for (const auto* id : {"outside-USD", "fees-JPY", "outside-GBP~", "fees-USD~~~"})
    CHECK_MESSAGE(realm_of(id) == realm::platform, id);
  CHECK(realm_of("m-0123456789abcdef0123456789abcdef") == realm::merchants);
  for (const auto* id : {"alice", "outside", "outside-usd", "outside-USD-desk", "fees-department", "fees-", "m-",
                         "m-0123", "m-0123456789ABCDEF0123456789ABCDEF", "0123456789abcdef0123456789abcdef",
                         "m-0123456789abcdef0123456789abcdef0", "mia+shop@example.com"})
    CHECK_MESSAGE(realm_of(id) == realm::people, id);
  CHECK(realm_of(outside_account("EUR")) == realm::platform);
  CHECK(realm_of(fees_account("EUR")) == realm::platform);
  CHECK(realm_of(shop_account("EUR")) == realm::shop);
  for (const auto* id : {"shop-USD", "shop@example.com"}) CHECK_MESSAGE(realm_of(id) == realm::people, id);
}

}  // namespace payments_tests
