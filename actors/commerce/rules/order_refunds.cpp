#include "actors/commerce/rules/order_refunds.hpp"

#include <algorithm>

namespace bv::commerce::order {
namespace {

std::uint32_t count_of(const unit_list& in, const std::string& sku) {
  const auto* found = in.find(sku);
  return found ? found->quantity : 0;
}

/// What the units cost when they were bought.
result<money> price_of(const state& now, const unit_list& bought) {
  money sum{0, now.total.currency};
  for (const auto& one : bought) {
    BV_ASSIGN(const auto price, times(now.lines.find(one.sku)->unit_price, one.quantity));
    BV_ASSIGN(sum, plus(sum, price));
  }
  return sum;
}

}  // namespace

unit_list rest_of(const state& now, const unit_list& without) {
  unit_list rest;
  for (const auto& line : now.lines)
    if (const auto gone = count_of(without, line.sku); gone < line.quantity)
      rest.insert({line.sku, line.quantity - gone});
  return rest;
}

unit_list within(const unit_list& there, const unit_list& wanted) {
  unit_list both;
  for (const auto& one : wanted)
    if (const auto some = std::min(one.quantity, count_of(there, one.sku)); some > 0) both.insert({one.sku, some});
  return both;
}

void add(unit_list& to, const unit_list& more) {
  for (const auto& one : more) to.put({one.sku, count_of(to, one.sku) + one.quantity});
}

result<void> require_units(const unit_list& there, const unit_list& wanted) {
  for (const auto& one : wanted)
    if (const auto left = count_of(there, one.sku); left < one.quantity)
      return rejected("units_unknown",
                      "of " + one.sku + " the order has " + std::to_string(left) + " that can come back, not " +
                          std::to_string(one.quantity),
                      one.sku);
  return {};
}

bool is_fully_refunded(const state& now) { return now.refunded && now.refunded->minor >= now.total.minor; }

result<grant> grant_of(const state& now, const accept_refund& wish, std::string refund_id) {
  const bool has_lines = wish.lines && !wish.lines->empty();
  if (wish.everything ? has_lines || wish.amount : !has_lines && !wish.amount)
    return malformed("refund_unclear", "say what is refunded: lines, an amount, or everything");
  const auto open = rest_of(now, now.returned);
  if (wish.everything) return grant{std::move(refund_id), std::nullopt, open, wish.restock};

  const auto lines = wish.lines.value_or(unit_list{});
  BV_TRY(require_units(open, lines));
  auto amount = wish.amount;
  if (!amount) {
    BV_ASSIGN(amount, price_of(now, lines));
  }
  BV_TRY(require_same_currency(now.total, *amount));
  if (amount->minor <= 0) return malformed("amount_not_positive", "a refund is above 0", "acceptRefund.amount.minor");
  const auto left = now.total.minor - (now.refunded ? now.refunded->minor : 0);
  if (amount->minor > left)
    return rejected("refund_above_total", "of the order's money " + to_text(money{left, now.total.currency}) +
                                              " is left, " + to_text(*amount) + " can't go back");
  return grant{std::move(refund_id), std::move(amount), lines, wish.restock};
}

}  // namespace bv::commerce::order
