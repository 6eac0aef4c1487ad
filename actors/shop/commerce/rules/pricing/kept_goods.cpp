#include "actors/shop/commerce/rules/pricing/kept_goods.hpp"

#include <algorithm>

#include "actors/shop/commerce/rules/pricing/bills.hpp"
#include "actors/shop/commerce/rules/pricing/taxes.hpp"

namespace bv::commerce {
namespace {

promotion_rule rule_of_offer(const promotion::offer& offer, std::span<const goods> bought) {
  promotion_rule rule{.minimum_minor = offer.minimum ? offer.minimum->minor : 0};
  for (const auto& item : bought)
    if (covers(offer, item)) rule.skus.push_back(item.sku);
  switch (offer.kind) {
    case promotion::kind::percent: rule.percent = offer.percent; break;
    case promotion::kind::amount: rule.amount_minor = offer.amount->minor; break;
    case promotion::kind::free_shipping: rule.free_shipping = true; break;
    case promotion::kind::take_and_pay: rule.take = offer.take, rule.pay = offer.pay; break;
  }
  return rule;
}

promotion::offer offer_of_rule(const promotion_rule& rule, const std::string& currency) {
  return {.kind = rule.take > 0           ? promotion::kind::take_and_pay
                  : rule.free_shipping    ? promotion::kind::free_shipping
                  : rule.amount_minor > 0 ? promotion::kind::amount
                                          : promotion::kind::percent,
          .percent = rule.percent,
          .amount = money{rule.amount_minor, currency},
          .take = rule.take,
          .pay = rule.pay,
          .skus = rule.skus,
          .minimum = money{rule.minimum_minor, currency}};
}

/// A method that exists only above a minimum value gives way to the cheapest other one that is not free, since a free
/// one is a pickup.
std::int64_t shipping_price_for(const carriage& original, std::span<const goods> kept) {
  if (!needs_shipping(kept)) return original.price_minor;
  const auto& rates = original.fallback_rates;
  const auto* chosen = first_matching_rate(rates, original.method, kept);
  if (!chosen)
    for (const auto& rate : rates)
      if (rate.price_minor > 0 && (!chosen || rate.price_minor < chosen->price_minor) &&
          &rate == first_matching_rate(rates, rate.method, kept))
        chosen = &rate;
  return std::max(original.price_minor, chosen ? chosen->price_minor : 0);
}

}  // namespace

std::uint64_t grams_of(std::span<const goods> bought) {
  std::uint64_t grams = 0;
  for (const auto& item : bought) grams += std::uint64_t{item.grams_each} * item.quantity;
  return grams;
}

const fallback_rate* first_matching_rate(std::span<const fallback_rate> rates, std::string_view method,
                                         std::span<const goods> bought) {
  const auto grams = grams_of(bought);
  std::int64_t worth = 0;
  for (const auto& item : bought) worth += item.worth_minor();
  const auto found = std::ranges::find_if(rates, [&](const fallback_rate& rate) {
    return rate.method == method && worth >= rate.goods_min_minor && (rate.grams_max == 0 || grams <= rate.grams_max);
  });
  return found == rates.end() ? nullptr : &*found;
}

void record_promotion_rules(bill& to_pay, std::span<const goods> bought, const promotions& used) {
  const auto is_conditional = [](const offers::promotion_row& row) {
    return row.offer.minimum || row.offer.kind == promotion::kind::take_and_pay ||
           row.offer.kind == promotion::kind::free_shipping;
  };
  if (std::ranges::none_of(used, is_conditional) && (!to_pay.shipping || to_pay.shipping->fallback_rates.empty()))
    return;
  for (const auto& row : used) to_pay.promotion_rules.push_back(rule_of_offer(row.offer, bought));
}

std::optional<bill> bill_of_kept_goods(const bill& original, const lines& kept) {
  std::vector<goods> items;
  for (const auto& line : kept) {
    const auto& billed = *original.lines.find(line.sku);
    items.emplace_back(goods{line, "", "", billed.grams_each}).without_shipping = billed.without_shipping;
  }
  auto made = goods_bill(items);
  bool changed = false;
  if (original.shipping) {
    const auto price = shipping_price_for(*original.shipping, items);
    made.shipping = carriage{.price_minor = price, .total_minor = price};
    changed = price != original.shipping->price_minor;
  }
  promotions earned;
  for (const auto& rule : original.promotion_rules) {
    auto offer = offer_of_rule(rule, original.total.currency);
    const bool applies = misfit(offer, items).empty();
    changed = changed || !applies || rule.take > 0;
    if (applies) earned.push_back({"", std::move(offer)});
  }
  if (!changed) return std::nullopt;
  add_discounts(made, items, earned);
  add_taxes_as_in(made, items, original);
  sum_up(made);
  return made;
}

}  // namespace bv::commerce
