#include "actors/shop/commerce/rules/lines.hpp"

#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <string>

#include "actors/shop/commerce/rules/shop_rules.hpp"

namespace bv::commerce {

using common::malformed;
using common::money;
using common::rejected;

result<money> total_of(const lines& of) {
  BV_ASSERT(!of.empty(), "the sum of no lines has no currency");
  money total{0, of.front().unit_price.currency};
  for (const auto& one : of) {
    if (one.unit_price.minor <= 0 || one.unit_price.minor > unit_price_max_minor)
      return malformed("price_out_of_range", "the unit price of " + one.sku + " is " + to_text(one.unit_price),
                       one.sku);
    BV_ASSIGN(const auto amount, times(one.unit_price, one.quantity));
    BV_ASSIGN(total, plus(total, amount));
  }
  return total;
}

result<void> check_not_too_much(const lines& ordered, const money& total, const runtime::context& about) {
  const auto rules = rules_of(about);
  if (ordered.size() > rules.order_lines_max)
    return rejected("order_too_many_lines", "an order has at most " + std::to_string(rules.order_lines_max) +
                                                " lines, this one has " + std::to_string(ordered.size()));
  for (const auto& one : ordered)
    if (one.quantity > rules.item_quantity_max)
      return rejected("item_limit",
                      "an order has at most " + std::to_string(rules.item_quantity_max) + " of an item, not " +
                          std::to_string(one.quantity),
                      one.sku);
  const auto most = worth_of(about, total.currency).max_minor;
  if (total.minor > most)
    return rejected("order_above_maximum", "the maximum order total is " + to_text(money{most, total.currency}) +
                                               ", but this order totals " + to_text(total));
  return {};
}

result<void> check_order_limits(const lines& ordered, const money& total, const runtime::context& about) {
  BV_TRY(check_not_too_much(ordered, total, about));
  const auto least = worth_of(about, total.currency).min_minor;
  if (total.minor < least)
    return rejected("order_below_minimum", "the minimum order total is " + to_text(money{least, total.currency}) +
                                               ", but this order totals " + to_text(total));
  return {};
}

}  // namespace bv::commerce
