#include "actors/domains/commerce/rules/order_refunds.hpp"

#include <algorithm>

#include "actors/domains/commerce/rules/pricing/shares.hpp"

namespace bv::commerce::order {
namespace {

std::uint32_t count_of(const unit_list& in, const std::string& sku) {
  const auto* found = in.find(sku);
  return found ? found->quantity : 0;
}

std::int64_t price_of(const state& now, const unit_list& bought) {
  std::int64_t sum = 0;
  for (const auto& one : bought) sum += paid_for(now, one);
  return sum;
}

std::int64_t money_left(const state& now) { return now.total.minor - (now.refunded ? now.refunded->minor : 0); }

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

unit_list less(const unit_list& these, const unit_list& without) {
  unit_list rest;
  for (const auto& one : these)
    if (const auto gone = count_of(without, one.sku); gone < one.quantity) rest.insert({one.sku, one.quantity - gone});
  return rest;
}

result<void> require_units(const unit_list& there, const unit_list& wanted, std::string_view which) {
  for (const auto& one : wanted)
    if (const auto left = count_of(there, one.sku); left < one.quantity)
      return rejected("units_unknown",
                      "for " + one.sku + " the order has " + std::to_string(left) + " units that " +
                          std::string(which) + ", not " + std::to_string(one.quantity),
                      one.sku);
  return {};
}

bool is_unsent(const state& now) { return now.status == status::paid && now.parcels.empty(); }

unit_list in_the_house(const state& now) { return is_unsent(now) ? rest_of(now, now.returned) : now.to_send; }

std::int64_t paid_for(const state& now, const units& some) {
  const auto& whole = *now.lines.find(some.sku);
  if (!now.particulars) return whole.unit_price.minor * some.quantity;
  const auto total = now.particulars->bill.lines.find(some.sku)->total_minor;
  const auto before = count_of(now.returned, some.sku);
  return part_of(total, before + some.quantity, whole.quantity) - part_of(total, before, whole.quantity);
}

grant grant_for(const state& now, const unit_list& lines, std::string refund_id) {
  return {std::move(refund_id), money{std::min(price_of(now, lines), money_left(now)), now.total.currency}, lines};
}

bool is_fully_refunded(const state& now) { return now.refunded && now.refunded->minor >= now.total.minor; }

result<grant> grant_of(const state& now, const accept_refund& wish, std::string refund_id) {
  const bool has_lines = wish.lines && !wish.lines->empty();
  if (wish.everything ? has_lines || wish.amount : !has_lines && !wish.amount)
    return malformed("refund_unclear", "specify what to refund: lines, an amount, or everything");
  const auto open = rest_of(now, now.returned);
  if (wish.everything) return grant{std::move(refund_id), std::nullopt, open, wish.restock};

  const auto lines = wish.lines.value_or(unit_list{});
  BV_TRY(require_units(less(open, now.to_send), lines));
  auto amount = std::optional(wish.amount.value_or(money{price_of(now, lines), now.total.currency}));
  BV_TRY(require_same_currency(now.total, *amount));
  if (wish.amount && amount->minor <= 0)
    return malformed("amount_not_positive", "the refund amount must be positive", "acceptRefund.amount.minor");
  const auto left = money_left(now);
  if (amount->minor > left)
    return rejected("refund_above_total", "the order has " + to_text(money{left, now.total.currency}) +
                                              " left to refund, so " + to_text(*amount) + " cannot be refunded");
  return grant{std::move(refund_id), std::move(amount), lines, wish.restock};
}

}  // namespace bv::commerce::order
