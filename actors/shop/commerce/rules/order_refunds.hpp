#pragma once

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <string>

#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/rules/lines.hpp"

/// What of an order can go back, in goods and in money.
namespace bv::commerce::order {

using unit_list = keyed_list<units, &units::sku>;

/// Refunds that end a payment; the saga that makes them pays them out itself. The second one is of sagas that
/// were begun before merchants decided, and that end the order, too.
inline constexpr std::string_view refund_of_cancelled = "order-cancelled";
inline constexpr std::string_view refund_of_returned = "order-returned";
inline bool ends_payment(std::string_view refund_id) {
  return refund_id == refund_of_cancelled || refund_id == refund_of_returned;
}

/// Names the repayment of a bank transfer that arrived after its order was cancelled. It is announced, but not booked.
inline constexpr std::string_view refund_of_late_transfer = "late~transfer";

/// What begins the ids of refunds that a merchant has accepted.
inline constexpr std::string_view refund_prefix = "order-refund-";

/// People can't call a refund so.
inline bool is_made_by_saga(std::string_view refund_id) {
  return ends_payment(refund_id) || refund_id.starts_with(refund_prefix);
}

/// The reservation under which the inventory sells the replacement goods of an exchange.
inline std::string exchange_reservation(const std::string& order_id, const std::string& return_id) {
  return "exchange~" + to_hex(hash128(order_id + "/" + return_id));
}

/// The order's units but for these.
unit_list rest_of(const state& now, const unit_list& without);
/// Of the wanted units those that are there.
unit_list within(const unit_list& there, const unit_list& wanted);
void add(unit_list& to, const unit_list& more);

unit_list less(const unit_list& these, const unit_list& without);

/// Error: `units_unknown`, if not all of them are there; `which` says what those that are there do.
result<void> require_units(const unit_list& there, const unit_list& wanted, std::string_view which = "can be returned");

/// It is paid, and no parcel has left.
bool is_unsent(const state& now);
/// What is paid for and still to leave.
unit_list in_the_house(const state& now);

/// The ordered units and shipped replacements that have not been returned to stock.
unit_list not_restocked(const state& now);

/// What is still paid for kept units, with their share of discounts and taxes. An amount that was refunded on their
/// line reduces all its kept units equally. Refunded one by one, the units of a line come to what remains of its total.
std::int64_t paid_for(const state& now, const units& some);
/// The units of the order's lines that the customer no longer has after this refund.
unit_list given_up_by(const grant& granted);
/// The units that the customer has or will get. Exchanged units stand for their replacements.
unit_list kept_units(const state& now);
/// The share of a line's total that falls on its units in `kept`.
std::int64_t paid_for_kept(const state& now, const unit_list& kept, const std::string& sku);

/// What `kept` would cost more than was paid for it, had it been ordered alone.
struct surcharge {
  std::int64_t minor = 0;
  std::vector<refund_part> dearer{};  ///< the lines and shipping that cost more, and by how much
};
surcharge surcharge_for(const state& now, const unit_list& kept);

/// Completes the refund of the units and the shipping that `named` has: what was paid, less the surcharge for the units
/// that remain, as far as money is left. It may be 0.
grant grant_for(const state& now, grant named);

/// The part of the surcharge for the remaining units that neither this refund nor an earlier one has deducted.
std::int64_t shortfall_after(const state& now, const grant& granted);

/// Whether the whole total has been refunded. A free order is fully refunded when the customer keeps nothing.
bool is_fully_refunded(const state& now);

/// What the merchant's words come to. Errors: `refund_unclear`, `units_unknown`, `amount_not_positive`,
/// `refund_above_total`, `currency_mixed`, `cluster_upgrading`.
result<grant> grant_of(const state& now, const accept_refund& wish, std::string refund_id, const runtime::context& ctx);

}  // namespace bv::commerce::order
