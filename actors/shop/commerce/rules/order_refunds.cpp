#include "actors/shop/commerce/rules/order_refunds.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shop/commerce/rules/orders/replacements.hpp"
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

/// Of a line, or of the shipping if `sku` is empty.
std::int64_t refunded_on(const state& now, std::string_view sku) {
  std::int64_t sum = 0;
  for (const auto& earlier : now.refunds)
    for (const auto& part : earlier.parts)
      if (part.sku == sku && !part.reclaimed) sum += part.minor;
  return sum;
}

std::int64_t shipping_left(const state& now) {
  if (!now.particulars || !now.particulars->bill.shipping) return 0;
  return now.particulars->bill.shipping->total_minor - refunded_on(now, "");
}

std::int64_t line_total(const state& now, const std::string& sku) {
  if (now.particulars) return now.particulars->bill.lines.find(sku)->total_minor;
  const auto& ordered = *now.lines.find(sku);
  return ordered.unit_price.minor * ordered.quantity;
}

/// Earlier deductions count towards the surcharge, so it is charged once, and paid back when the rest is returned.
grant repriced_grant(const state& now, grant named) {
  const auto lines = given_up_by(named);
  const auto goods_paid = price_of(now, lines), shipping = named.shipping ? shipping_left(now) : 0;
  const auto goods_due = goods_paid + now.withheld_minor - surcharge_for(now, less(kept_units(now), lines)).minor;
  const auto due = chargeable_minor({std::max<std::int64_t>(goods_due, 0) + shipping, now.total.currency});
  named.amount = money{due, now.total.currency};
  named.withheld_minor = goods_paid + shipping - due;
  return named;
}

/// The merchant's amount stands. As much of the deduction counts as made as that amount leaves of the price paid.
void override_amount(grant& granted, const money& amount) {
  const auto paid = granted.amount->minor + granted.withheld_minor;
  const auto deduction = given_up_by(granted).empty() ? 0 : granted.withheld_minor;
  granted.withheld_minor =
      std::clamp(paid - amount.minor, std::min<std::int64_t>(deduction, 0), std::max<std::int64_t>(deduction, 0));
  granted.amount = amount;
}

/// Whether a refund with lines and an amount leaves the units with the customer.
result<bool> is_reduction(const state& now, const accept_refund& wish, const named_units& named) {
  const bool has_both = wish.amount && wish.lines && !wish.lines->empty();
  if (wish.units == units_after_refund::kept && (!has_both || wish.restock))
    return malformed("refund_unclear", "a price reduction needs lines and an amount, and restocks nothing");
  if (wish.units != units_after_refund::inferred) return wish.units == units_after_refund::kept;
  if (!has_both || wish.restock) return false;
  return wish.amount->minor <
         repriced_grant(now, {.lines = named.own, .replacements = named.replacements}).amount->minor;
}

result<grant> reduction_grant(const state& now, const accept_refund& wish, const named_units& named,
                              const runtime::context& ctx) {
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  const grant granted{
      .amount = wish.amount, .shipping = wish.shipping, .reduced = ordered_units(named.own, named.replacements)};
  const money left{price_of(now, granted.reduced) + (wish.shipping ? shipping_left(now) : 0), now.total.currency};
  if (wish.amount->minor <= left.minor) return granted;
  return rejected("refund_above_total", "these units still cost " + to_text(left) +
                                            ", so their price cannot be reduced by " + to_text(*wish.amount));
}

result<grant> return_grant(const state& now, const accept_refund& wish, const runtime::context& ctx) {
  const auto own = less(rest_of(now, now.returned), now.to_send);
  BV_ASSIGN(auto named, split_units(now, own, wish.lines.value_or(unit_list{}), ctx));
  auto granted = repriced_grant(now, {.lines = std::move(named.own),
                                      .restock = wish.restock,
                                      .shipping = wish.shipping,
                                      .replacements = std::move(named.replacements)});
  if (wish.amount) override_amount(granted, *wish.amount);
  return granted;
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

unit_list not_restocked(const state& now) {
  auto all = rest_of(now, {});
  add(all, issued_replacements(now));
  return less(all, now.restocked);
}

std::int64_t paid_for(const state& now, const units& some) {
  const auto kept = kept_units(now);
  const auto share = paid_for_kept(now, kept, some.sku);
  const auto left = std::max<std::int64_t>(line_total(now, some.sku) - refunded_on(now, some.sku), 0);
  if (left >= share) return share - paid_for_kept(now, less(kept, {some}), some.sku);
  const auto count = count_of(kept, some.sku);
  return part_of(left, std::min(some.quantity, count), count);
}

unit_list given_up_by(const grant& granted) { return ordered_units(granted.lines, granted.replacements); }

unit_list kept_units(const state& now) { return rest_of(now, less(now.returned, replaced_units(now))); }

std::int64_t paid_for_kept(const state& now, const unit_list& kept, const std::string& sku) {
  const auto ordered = now.lines.find(sku)->quantity;
  const auto total = line_total(now, sku);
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

grant grant_for(const state& now, grant named) {
  auto granted = repriced_grant(now, std::move(named));
  granted.amount->minor = std::min(granted.amount->minor, money_left(now));
  return granted;
}

std::int64_t shortfall_after(const state& now, const grant& granted) {
  const auto due = surcharge_for(now, less(kept_units(now), given_up_by(granted))).minor;
  return std::max<std::int64_t>(due - now.withheld_minor - granted.withheld_minor, 0);
}

bool is_fully_refunded(const state& now) {
  if (now.total.minor == 0) return now.status != status::unplaced && kept_units(now).empty();
  return now.refunded && now.refunded->minor >= now.total.minor;
}

result<grant> grant_of(const state& now, const accept_refund& wish, std::string refund_id,
                       const runtime::context& ctx) {
  const bool has_lines = wish.lines && !wish.lines->empty();
  if (wish.everything ? has_lines || wish.amount : !has_lines && !wish.amount && !wish.shipping)
    return malformed("refund_unclear", "specify what to refund: lines, shipping, an amount, or everything");
  const auto open = rest_of(now, now.returned);
  if (wish.everything)
    return grant{.refund_id = std::move(refund_id),
                 .lines = open,
                 .restock = wish.restock,
                 .withheld_minor = -now.withheld_minor,
                 .replacements = all_held_swaps(now)};

  BV_ASSIGN(const auto named, split_units(now, open, wish.lines.value_or(unit_list{}), ctx));
  if (wish.amount) {
    BV_TRY(require_same_currency(now.total, *wish.amount));
    if (wish.amount->minor <= 0)
      return malformed("amount_not_positive", "the refund amount must be positive", "acceptRefund.amount.minor");
  }
  BV_ASSIGN(const bool reduces, is_reduction(now, wish, named));
  BV_ASSIGN(auto granted, reduces ? reduction_grant(now, wish, named, ctx) : return_grant(now, wish, ctx));
  granted.refund_id = std::move(refund_id);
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
