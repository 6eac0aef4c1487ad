#include "actors/shared/stripe/amounts.hpp"

#include <doctest/doctest.h>

using namespace bv;

TEST_CASE("stripe amounts: each currency goes in Stripe's unit, and comes back in ours") {
  struct example {
    common::money ours;
    std::int64_t theirs;
  };
  for (const auto& [ours, theirs] : {example{{12'50, "USD"}, 1250},
                                     {{500, "JPY"}, 500},
                                     {{5'120, "KWD"}, 5120},
                                     {{5, "ISK"}, 500},
                                     {{5, "UGX"}, 500},
                                     {{7'00, "MGA"}, 7},
                                     {{10'45, "HUF"}, 1045}}) {
    CHECK(stripe::to_stripe(ours).value_or(0) == theirs);
    CHECK(stripe::from_stripe(theirs, stripe::currency_of(ours)) == ours);
  }
}

TEST_CASE("stripe amounts: what Stripe has no unit for is refused, not rounded") {
  for (const auto& amount : {common::money{7'20, "MGA"}, {0, "USD"}, {INT64_MAX, "ISK"}}) {
    const auto units = stripe::to_stripe(amount);
    REQUIRE_FALSE(units.has_value());
    CHECK(units.error().code == "amount_not_payable");
  }
}
