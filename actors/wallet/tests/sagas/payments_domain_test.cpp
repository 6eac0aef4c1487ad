// covers: actors/wallet/domain.cpp
#include "actors/wallet/payments.hpp"

#include <algorithm>

#include "actors/wallet/tests/sagas/hand_run_market.hpp"

namespace payments_sagas_tests {

using namespace bv;

TEST_CASE("payments domain: a node that hosts it has accounts, their statement, and somebody who brings the money") {
  const test::hand_run_market here;
  CHECK(std::ranges::count(here.application.contracts(), "account", [](const auto* one) { return one->name(); }) == 1);
  const auto queries = here.application.queries([&](std::string_view name) { return here.node->projection_of(name); });
  CHECK(std::ranges::count(queries, "Statement", [](const auto& one) { return one->contract().name(); }) == 1);
  CHECK(std::ranges::count(here.node->metrics().subscriptions, "money", &runtime::subscription_status::name) == 1);
}

}  // namespace payments_sagas_tests
