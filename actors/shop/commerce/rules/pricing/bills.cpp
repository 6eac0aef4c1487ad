#include "actors/shop/commerce/rules/pricing/bills.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/rules.hpp>
#include <limits>
#include <utility>

#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/rules/pricing/discounts.hpp"
#include "actors/shop/commerce/rules/pricing/kept_goods.hpp"
#include "actors/shop/commerce/rules/pricing/taxes.hpp"

namespace bv::commerce {
namespace {

/// Taxes and shipping must find room on top.
constexpr std::int64_t goods_max_minor = std::numeric_limits<std::int64_t>::max() / 4;

bool serves(const shop::shipping_rate& rate, const destination& to, std::string_view currency) {
  const auto contains_destination = [&](const std::string& prefix) { return is_in_postal_zone(to, prefix); };
  return rate.price.currency == currency &&
         (rate.countries.empty() || std::ranges::count(rate.countries, to.country) > 0) &&
         (rate.postal_prefixes.empty() || std::ranges::any_of(rate.postal_prefixes, contains_destination));
}

/// A bill for each method that has a rate for it.
result<std::vector<bill>> with_shipping(const bill& of_goods, std::span<const goods> bought, const shop::terms& terms,
                                        const destination& to) {
  std::vector<fallback_rate> rates;
  rates.reserve(terms.shipping.size());
  for (const auto& method : terms.shipping)
    for (const auto& rate : method.rates)
      if (serves(rate, to, of_goods.total.currency))
        rates.push_back({method.id, rate.grams_max, rate.goods_min_minor, rate.price.minor});
  std::vector<bill> ways;
  ways.reserve(terms.shipping.size());
  for (const auto& method : terms.shipping) {
    const auto* const rate = first_matching_rate(rates, method.id, bought);
    if (!rate) continue;
    auto& way = ways.emplace_back(of_goods);
    way.shipping = carriage{
        .method = method.id, .name = method.name, .price_minor = rate->price_minor, .total_minor = rate->price_minor};
    if (rate->goods_min_minor == 0) continue;
    way.shipping->fallback_rates = rates;
    for (const auto& one : bought) way.lines.find(one.sku)->grams_each = one.grams_each;
  }
  if (!ways.empty()) return ways;
  return common::rejected("not_shipped_there", "the shop has no way to ship " + std::to_string(grams_of(bought)) +
                                                   " g worth " + to_text(of_goods.total) + " to " + to.country + " " +
                                                   to.postal_code);
}

/// There is at least one choice. Of equally good ones, the first applies.
void apply_best_choice(bill& to_pay, const std::vector<promotions>& choices, std::span<const goods> bought) {
  const auto apply = [&](bill& changed, const promotions& choice) {
    add_discounts(changed, bought, choice);
    sum_up(changed);
    record_promotion_rules(changed, bought, choice);
  };
  const auto total_with = [&](const promotions& choice) {
    auto trial = to_pay;
    apply(trial, choice);
    return trial.total.minor;
  };
  std::size_t best = 0;
  auto best_total = choices.size() > 1 ? total_with(choices.front()) : 0;
  for (std::size_t at = 1; at < choices.size(); ++at)
    if (const auto total = total_with(choices[at]); total < best_total) {
      best = at;
      best_total = total;
    }
  apply(to_pay, choices[best]);
}

/// The remainder is a discount on the largest line, or on the shipping if the goods are free. It does not change the tax.
void round_total_down(bill& to_pay) {
  const auto remainder = to_pay.total.minor - chargeable_minor(to_pay.total);
  if (remainder == 0) return;
  const auto net_of = [](const auto& position) { return position.total_minor - position.tax_minor; };
  const auto reduce = [&](auto& position, const std::string& percent) {
    position.discount_minor += remainder;
    position.total_minor -= remainder;
    if (const auto sum = std::ranges::find(to_pay.taxes, percent, &tax_sum::percent); sum != to_pay.taxes.end())
      sum->net_minor -= remainder;
    to_pay.discounts.push_back({"", "Rounding", remainder});
    to_pay.total.minor -= remainder;
  };
  auto& largest = *std::ranges::max_element(to_pay.lines, {}, net_of);
  if (net_of(largest) >= remainder) return reduce(largest, largest.tax_percent);
  if (!to_pay.shipping || net_of(*to_pay.shipping) < remainder) return;
  auto& shipping = *to_pay.shipping;
  if (shipping.taxes.empty()) return reduce(shipping, shipping.tax_percent);
  auto& share = *std::ranges::max_element(shipping.taxes, {}, &tax_sum::net_minor);
  share.net_minor -= remainder;
  reduce(shipping, share.percent);
}

}  // namespace

result<std::vector<bill>> bills_for(std::span<const goods> bought, const shop::terms* terms,
                                    const std::optional<destination>& to, std::span<const std::string> coupons,
                                    const runtime::context& about) {
  std::vector<bill> all;
  all.push_back(goods_bill(bought));
  if (all.front().total.minor > goods_max_minor)
    return common::malformed("price_out_of_range", "the value of the goods exceeds the supported maximum");
  BV_ASSIGN(const auto choices, choices_of(coupons, bought, about));
  if (terms && to && !terms->shipping.empty() && needs_shipping(bought)) {
    BV_ASSIGN(all, with_shipping(all.front(), bought, *terms, *to));
  }
  for (auto& one : all) {
    apply_best_choice(one, choices, bought);
    if (terms) {
      const auto shipping_class = one.shipping ? terms->shipping.find(one.shipping->method)->tax_class : "";
      add_taxes(one, bought, shipping_class, *terms, to.value_or(destination{terms->seller.country}));
      sum_up(one);
    }
    round_total_down(one);
  }
  // Version 0.2.0 cannot complete a checkout without a payment.
  if (runtime::cluster_is_below(about.known, runtime::level_after_0_2))
    std::erase_if(all, [](const bill& one) { return one.total.minor == 0; });
  if (all.empty())
    return common::rejected("nothing_to_pay", "free orders are not possible until all nodes have been upgraded");
  const auto total_of_bill = [](const bill& one) { return one.total.minor; };
  if (!std::ranges::is_sorted(all, {}, total_of_bill)) std::ranges::stable_sort(all, {}, total_of_bill);
  return all;
}

bill goods_bill(std::span<const goods> bought) {
  bill made{.total = {0, bought.front().unit_price.currency}};
  for (const auto& one : bought)
    made.lines.insert({.sku = one.sku,
                       .category = one.category,
                       .total_minor = one.worth_minor(),
                       .sale = one.sale,
                       .claimed = one.claimed,
                       .without_shipping = one.without_shipping});
  sum_up(made);
  return made;
}

void sum_up(bill& to_pay) {
  to_pay.total.minor = to_pay.shipping ? to_pay.shipping->total_minor : 0;
  for (const auto& one : to_pay.lines) to_pay.total.minor += one.total_minor;
}

std::int64_t chargeable_minor(const money& amount) {
  constexpr std::array<std::string_view, 5> in_tens{"BHD", "JOD", "KWD", "OMR", "TND"};
  const auto step = amount.currency == "MGA" ? 100 : std::ranges::count(in_tens, amount.currency) > 0 ? 10 : 1;
  return amount.minor - amount.minor % step;
}

bill plain_bill(const lines& ordered, const money& total) {
  bill made{.total = total};
  for (const auto& one : ordered)
    made.lines.insert({.sku = one.sku, .total_minor = one.unit_price.minor * one.quantity});
  return made;
}

}  // namespace bv::commerce
