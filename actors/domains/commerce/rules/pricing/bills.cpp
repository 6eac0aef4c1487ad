#include "actors/domains/commerce/rules/pricing/bills.hpp"

#include <algorithm>
#include <limits>

#include "actors/common/rejection.hpp"
#include "actors/domains/commerce/rules/pricing/discounts.hpp"
#include "actors/domains/commerce/rules/pricing/taxes.hpp"

namespace bv::commerce {
namespace {

/// Taxes and shipping must find room on top.
constexpr std::int64_t goods_max_minor = std::numeric_limits<std::int64_t>::max() / 4;

bool fits(const shop::shipping_rate& rate, const destination& to, std::uint64_t grams, const money& worth) {
  const auto begins_code = [&](const std::string& prefix) { return to.postal_code.starts_with(prefix); };
  return rate.price.currency == worth.currency && worth.minor >= rate.goods_min_minor &&
         (rate.grams_max == 0 || grams <= rate.grams_max) &&
         (rate.countries.empty() || std::ranges::count(rate.countries, to.country) > 0) &&
         (rate.postal_prefixes.empty() || std::ranges::any_of(rate.postal_prefixes, begins_code));
}

/// A bill for each method that has a rate for it.
result<std::vector<bill>> with_shipping(const bill& of_goods, std::span<const goods> bought, const shop::terms& terms,
                                        const destination& to) {
  std::uint64_t grams = 0;
  for (const auto& one : bought) grams += std::uint64_t{one.grams_each} * one.quantity;
  std::vector<bill> ways;
  for (const auto& method : terms.shipping) {
    const auto rate =
        std::ranges::find_if(method.rates, [&](const auto& one) { return fits(one, to, grams, of_goods.total); });
    if (rate == method.rates.end()) continue;
    ways.emplace_back(of_goods).shipping = carriage{
        .method = method.id, .name = method.name, .price_minor = rate->price.minor, .total_minor = rate->price.minor};
  }
  if (!ways.empty()) return ways;
  return common::rejected("not_shipped_there", "the shop has no way to ship " + std::to_string(grams) + " g worth " +
                                                   to_text(of_goods.total) + " to " + to.country + " " +
                                                   to.postal_code);
}

void sum_up(bill& to_pay) {
  to_pay.total.minor = to_pay.shipping ? to_pay.shipping->total_minor : 0;
  for (const auto& one : to_pay.lines) to_pay.total.minor += one.total_minor;
}

bill best_of(const std::vector<promotions>& choices, const bill& before, std::span<const goods> bought) {
  std::optional<bill> best;
  for (const auto& some : choices) {
    auto with = before;
    add_discounts(with, bought, some);
    sum_up(with);
    if (!best || with.total.minor < best->total.minor) best = std::move(with);
  }
  return std::move(*best);
}

}  // namespace

result<std::vector<bill>> bills_for(std::span<const goods> bought, const std::optional<shop::terms>& terms,
                                    const std::optional<destination>& to, std::span<const std::string> coupons,
                                    const runtime::context& about) {
  std::vector<bill> all(1);
  all.front().total.currency = bought.front().unit_price.currency;
  for (const auto& one : bought)
    all.front().lines.insert({.sku = one.sku,
                              .category = one.category,
                              .total_minor = one.worth_minor(),
                              .sale = one.sale,
                              .claimed = one.claimed});
  sum_up(all.front());
  if (all.front().total.minor > goods_max_minor)
    return common::malformed("price_out_of_range", "the value of the goods exceeds the supported maximum");
  BV_ASSIGN(const auto choices, choices_of(coupons, bought, about));
  if (terms && to && !terms->shipping.empty()) {
    BV_ASSIGN(all, with_shipping(all.front(), bought, *terms, *to));
  }
  for (auto& one : all) {
    one = best_of(choices, one, bought);
    if (!terms) continue;
    const auto shipping_class = one.shipping ? terms->shipping.find(one.shipping->method)->tax_class : "";
    add_taxes(one, bought, shipping_class, *terms, to.value_or(destination{terms->seller.country}));
    sum_up(one);
  }
  std::erase_if(all, [](const bill& one) { return one.total.minor == 0; });
  if (all.empty())
    return common::rejected("nothing_to_pay", "the discounts leave nothing to pay, and an order needs a payment");
  std::ranges::stable_sort(all, {}, [](const bill& one) { return one.total.minor; });
  return all;
}

bill plain_bill(const lines& ordered, const money& total) {
  bill made{.total = total};
  for (const auto& one : ordered)
    made.lines.insert({.sku = one.sku, .total_minor = one.unit_price.minor * one.quantity});
  return made;
}

}  // namespace bv::commerce
