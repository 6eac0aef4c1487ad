#include "actors/shop/commerce/rules/order_refunds.hpp"

#include <algorithm>

#include "actors/shop/commerce/rules/pricing/bills.hpp"
#include "actors/shop/commerce/rules/pricing/kept_goods.hpp"
#include "actors/shop/commerce/rules/pricing/shares.hpp"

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

std::int64_t shipping_left(const state& now) {
  if (!now.particulars || !now.particulars->bill.shipping) return 0;
  auto left = now.particulars->bill.shipping->total_minor;
  for (const auto& earlier : now.refunds)
    for (const auto& part : earlier.parts)
      if (part.sku.empty() && !part.reclaimed) left -= part.minor;
  return left;
}

/// Earlier deductions count towards the surcharge, so it is charged once, and paid back when the rest is returned.
grant repriced_grant(const state& now, const unit_list& lines, std::string refund_id, bool with_shipping) {
  const auto goods_paid = price_of(now, lines), shipping = with_shipping ? shipping_left(now) : 0;
  const auto goods_due = goods_paid + now.withheld_minor - surcharge_for(now, less(kept_units(now), lines)).minor;
  const auto due = chargeable_minor({std::max<std::int64_t>(goods_due, 0) + shipping, now.total.currency});
  return {.refund_id = std::move(refund_id),
          .amount = money{due, now.total.currency},
          .lines = lines,
          .shipping = with_shipping,
          .withheld_minor = goods_paid + shipping - due};
}

/// The merchant's amount stands. As much of the deduction counts as made as that amount leaves of the price paid.
void override_amount(grant& granted, const money& amount) {
  const auto paid = granted.amount->minor + granted.withheld_minor;
  const auto deduction = granted.lines.empty() ? 0 : granted.withheld_minor;
  granted.withheld_minor =
      std::clamp(paid - amount.minor, std::min<std::int64_t>(deduction, 0), std::max<std::int64_t>(deduction, 0));
  granted.amount = amount;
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

unit_list kept_units(const state& now) {
  auto given_up = now.returned;
  for (const auto& one : now.returns)
    if (one.status == return_status::to_send || one.status == return_status::exchanged)
      given_up = less(given_up, one.lines);
  return rest_of(now, given_up);
}

std::int64_t paid_for_kept(const state& now, const unit_list& kept, const std::string& sku) {
  const auto ordered = now.lines.find(sku)->quantity;
  const auto total = now.particulars->bill.lines.find(sku)->total_minor;
  return total - part_of(total, ordered - count_of(kept, sku), ordered);
}

surcharge surcharge_for(const state& now, const unit_list& kept) {
  if (!now.particulars || kept.empty()) return {};
  const auto& original = now.particulars->bill;
  lines kept_lines;
  for (auto line : now.lines) {
    line.quantity = count_of(kept, line.sku);
    if (line.quantity > 0) kept_lines.insert(std::move(line));
  }
  const auto alone = bill_of_kept_goods(original, kept_lines);
  if (!alone) return {};
  surcharge found;
  for (const auto& line : alone->lines) {
    const auto more = line.total_minor - paid_for_kept(now, kept, line.sku);
    found.minor += more;
    if (more > 0) found.dearer.push_back({line.sku, more, 0, line.tax_percent});
  }
  if (const auto& shipping = alone->shipping; shipping && shipping->total_minor > original.shipping->total_minor) {
    const auto more = shipping->total_minor - original.shipping->total_minor;
    found.minor += more;
    if (shipping->taxes.empty()) found.dearer.push_back({"", more, 0, shipping->tax_percent});
    std::vector<std::int64_t> weights;
    for (const auto& share : shipping->taxes) weights.push_back(share.net_minor + share.tax_minor);
    const auto shares = shares_of(more, weights);
    for (std::size_t at = 0; at < shares.size(); ++at)
      found.dearer.push_back({"", shares[at], 0, shipping->taxes[at].percent});
  }
  return found.minor > 0 ? found : surcharge{};
}

grant grant_for(const state& now, const unit_list& lines, std::string refund_id, bool with_shipping) {
  auto granted = repriced_grant(now, lines, std::move(refund_id), with_shipping);
  granted.amount->minor = std::min(granted.amount->minor, money_left(now));
  return granted;
}

std::int64_t shortfall_after(const state& now, const grant& granted) {
  const auto due = surcharge_for(now, less(kept_units(now), granted.lines)).minor;
  return std::max<std::int64_t>(due - now.withheld_minor - granted.withheld_minor, 0);
}

bool is_fully_refunded(const state& now) {
  if (now.total.minor == 0) return now.status != status::unplaced && kept_units(now).empty();
  return now.refunded && now.refunded->minor >= now.total.minor;
}

result<grant> grant_of(const state& now, const accept_refund& wish, std::string refund_id) {
  const bool has_lines = wish.lines && !wish.lines->empty();
  if (wish.everything ? has_lines || wish.amount : !has_lines && !wish.amount && !wish.shipping)
    return malformed("refund_unclear", "specify what to refund: lines, shipping, an amount, or everything");
  const auto open = rest_of(now, now.returned);
  if (wish.everything)
    return grant{.refund_id = std::move(refund_id),
                 .lines = open,
                 .restock = wish.restock,
                 .withheld_minor = -now.withheld_minor};

  const auto lines = wish.lines.value_or(unit_list{});
  BV_TRY(require_units(less(open, now.to_send), lines));
  auto granted = repriced_grant(now, lines, std::move(refund_id), wish.shipping);
  granted.restock = wish.restock;
  if (wish.amount) {
    BV_TRY(require_same_currency(now.total, *wish.amount));
    if (wish.amount->minor <= 0)
      return malformed("amount_not_positive", "the refund amount must be positive", "acceptRefund.amount.minor");
    override_amount(granted, *wish.amount);
  }
  if (wish.shipping && !has_lines && shipping_left(now) == 0)
    return rejected("refund_above_total", "the order has no shipping charge left to refund");
  const auto left = money_left(now);
  if (granted.amount->minor > left)
    return rejected("refund_above_total", "the order has " + to_text(money{left, now.total.currency}) +
                                              " left to refund, so " + to_text(*granted.amount) +
                                              " cannot be refunded");
  return granted;
}

}  // namespace bv::commerce::order
