// Goods that leave the house, and goods that are not to.

#include <algorithm>

#include "actors/shop/commerce/rules/orders/decisions.hpp"

namespace bv::commerce::order {
namespace {

constexpr std::size_t parcels_max = 100;

/// The goods of an exchange leave whatever has become of the rest.
result<unit_list> content_of_exchange(const state& now, const std::string& return_id) {
  BV_TRY(require_placed(now));
  const auto* const exchange = now.returns.find(return_id);
  if (!exchange) return unknown("return_unknown", "the order has no return " + return_id);
  if (exchange->status != return_status::to_send)
    return rejected("return_conflict",
                    "nothing can be shipped for a return that is " + std::string(to_string(exchange->status)));
  return exchange->exchange_for;
}

result<unit_list> content_of(const state& now, const send_parcel& wish) {
  if (wish.return_id) return content_of_exchange(now, *wish.return_id);
  BV_TRY(reach(now, status::shipped, {status::paid}));
  BV_TRY(require_no_request(now));
  const auto content = wish.lines.value_or(in_the_house(now));
  if (content.empty()) return rejected("units_unknown", "a parcel must contain at least one unit");
  BV_TRY(require_units(in_the_house(now), content, "remain to be shipped"));
  return content;
}

/// Whether nothing has shipped, and all that remains after the cancellation needs no shipping.
bool leaves_nothing_to_ship(const state& now, const unit_list& cancelled) {
  if (!is_unsent(now) || !now.particulars) return false;
  const auto rest = less(in_the_house(now), cancelled);
  const auto needs_none = [&](const units& item) {
    return now.particulars->bill.lines.find(item.sku)->without_shipping;
  };
  return !rest.empty() && std::ranges::all_of(rest, needs_none);
}

}  // namespace

decision on(const state& now, const ship& wish, const runtime::context& about) {
  if (!now.parcels.empty()) return on(now, send_parcel{.tracking_code = wish.tracking_code}, about);
  BV_TRY(reach(now, status::shipped, {status::paid}));
  BV_TRY(require_no_request(now));
  BV_TRY(require_no_dispute(now));
  return std::vector<event>{shipped{wish.tracking_code.value_or(""), about.now}};
}

decision on(const state& now, const send_parcel& wish, const runtime::context& about) {
  BV_ASSIGN(const auto content, content_of(now, wish));
  BV_TRY(require_no_dispute(now));
  auto left = wish.return_id ? now.to_send : less(in_the_house(now), content);
  if (now.parcels.size() + (left.empty() ? 0 : 1) >= parcels_max)  // there is room for the rest
    return rejected("too_many_parts", "an order has at most " + std::to_string(parcels_max) + " parcels");
  unfolding next{now};
  next.happened(parcel_sent{{std::to_string(now.parcels.size() + 1), content, wish.carrier.value_or(""),
                             wish.tracking_code.value_or(""), wish.return_id.value_or(""), about.now},
                            std::move(left)});
  return settle(std::move(next), {}, "", about);
}

decision on(const state& now, const cancel_lines& wish, const runtime::context& about) {
  BV_TRY(reach(now, status::refunded, {status::paid}));
  BV_TRY(require_no_request(now));
  BV_TRY(require_no_dispute(now));
  BV_TRY(require_units(in_the_house(now), wish.lines, "have not shipped"));
  auto granted = grant_for(now, {.refund_id = fresh_id(refund_prefix, about),
                                 .lines = wish.lines,
                                 .unsent = true,
                                 .shipping = leaves_nothing_to_ship(now, wish.lines)});
  // Nothing more can be charged, so only staff may let the remaining units go for less than their price.
  if (const auto shortfall = shortfall_after(now, granted); shortfall > 0 && about.principal == now.customer)
    return rejected("discount_lost", "without these items the others lose a discount or free shipping and cost " +
                                         to_text(money{shortfall, now.total.currency}) + " more than you paid; " +
                                         (is_unsent(now) ? "cancel the whole order" : "contact the shop") +
                                         " or keep the items");
  if (is_unsent(now) && less(in_the_house(now), wish.lines).empty()) granted.amount.reset();
  return give({now}, std::move(granted), wish.reason.value_or("cancelled"), about);
}

}  // namespace bv::commerce::order
