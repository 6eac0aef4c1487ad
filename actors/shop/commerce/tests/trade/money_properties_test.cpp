// Whatever is bought, and however it is refunded: no cent comes from nowhere, and none is lost.
#include <doctest/doctest.h>

#include "actors/shop/commerce/rules/orders/refund_parts.hpp"
#include "actors/shop/commerce/rules/pricing/bills.hpp"
#include "actors/shop/commerce/rules/pricing/discounts.hpp"
#include "actors/shop/commerce/rules/pricing/shares.hpp"
#include "actors/shop/commerce/rules/pricing/taxes.hpp"
#include "runtime/random.hpp"

namespace bv::commerce::properties {
namespace {

struct dice {
  std::int64_t up_to(std::int64_t most) {
    return static_cast<std::int64_t>(source.next() % static_cast<std::uint64_t>(most + 1));
  }
  std::uint32_t from_1_to(std::uint32_t most) { return 1 + static_cast<std::uint32_t>(up_to(most - 1)); }
  runtime::random_source source;
};

bill any_bill(dice& roll, std::vector<goods>& bought) {
  bill made{.shipping = carriage{.price_minor = roll.up_to(2000)}};
  made.shipping->total_minor = made.shipping->price_minor;
  for (auto count = roll.from_1_to(6); count > 0; --count) {
    const auto price = roll.from_1_to(roll.up_to(1) ? 5 : 100'000);
    const auto& one = bought.emplace_back(
        goods{{std::to_string(count), "", roll.from_1_to(9), {price, "USD"}}, "", roll.up_to(1) ? "low" : ""});
    made.lines.insert({.sku = one.sku, .total_minor = one.worth_minor()});
  }
  promotions some;
  for (auto count = roll.up_to(3); count > 0; --count)
    some.push_back({"P",
                    {.kind = static_cast<promotion::kind>(roll.up_to(3)),
                     .percent = roll.from_1_to(100),
                     .amount = money{roll.from_1_to(50'000), "USD"},
                     .take = 3,
                     .pay = roll.from_1_to(2)}});
  add_discounts(made, bought, some);
  const shop::terms terms{
      .tax_included = roll.up_to(1) == 1,
      .rounding = static_cast<rounding>(roll.up_to(1)),
      .tax_rates = {{.country = "US", .percent = "8.875"}, {.country = "US", .tax_class = "low", .percent = "2.1"}}};
  add_taxes(made, bought, "", terms, {"US"});
  return made;
}

TEST_CASE("money: a bill adds up by its lines and by its sums, and refunds in any pieces give back just that") {
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    CAPTURE(seed);
    dice roll{runtime::random_source(seed)};
    std::vector<goods> bought;
    const auto made = any_bill(roll, bought);
    auto by_lines = made.shipping->total_minor, by_sums = made.shipping->price_minor;
    std::int64_t tax = 0;
    for (const auto& one : made.lines) {
      REQUIRE((one.tax_minor >= 0 && one.tax_minor <= one.total_minor));
      by_lines += one.total_minor;
    }
    for (const auto& one : bought) by_sums += one.worth_minor();
    for (const auto& one : made.discounts) by_sums -= one.minor;
    for (const auto& one : made.taxes) {
      tax += one.tax_minor;
      const auto base = one.net_minor + (made.tax_included ? one.tax_minor : 0);
      if (made.rounding == rounding::total) REQUIRE(one.tax_minor == tax_of(base, one.percent, made.tax_included));
    }
    REQUIRE(by_lines == by_sums + (made.tax_included ? 0 : tax));

    order::state sold{.particulars = particulars{made}};
    for (auto left = by_lines; left > 0;) {
      auto piece = std::min(left, 1 + roll.up_to(by_lines));
      left -= piece;
      const auto id = std::to_string(left);
      for (const auto& part : sold.refunds.put({.id = id, .parts = refund_parts(sold, id, piece)}).parts) {
        REQUIRE((part.tax_minor >= 0 && part.tax_minor <= part.minor));
        piece -= part.minor;
        tax -= part.tax_minor;
      }
      REQUIRE(piece == 0);
    }
    REQUIRE(tax == 0);
  }
}

TEST_CASE("money: a half is rounded up, and shares of the largest amounts are exact") {
  CHECK(tax_of(250, "19", false) == 48);
  CHECK(tax_of(119'00, "19", true) == 19'00);
  CHECK(tax_of(1'000'000, "9.975", false) == 99'750);
  CHECK(tax_of(100, "", true) == 0);
  constexpr std::int64_t much = 2'000'000'000'000'000'000;
  CHECK(shares_of(much, std::vector{much, much, much}) == std::vector{much / 3 + 1, much / 3 + 1, much / 3});
}

}  // namespace
}  // namespace bv::commerce::properties
