#include <bitvelocity/toolkit/accounts.hpp>

#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/contracts/sale_ticker.hpp"
#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/rules/orders/replacements.hpp"
#include "actors/shop/commerce/sagas/calls.hpp"

namespace bv::commerce_sagas {
namespace {

using std::vector;

vector<share> shares_in(const std::optional<commerce::particulars>& of, const commerce::lines& ordered) {
  vector<share> all;
  if (!of) return all;
  for (const auto& one : of->bill.discounts)
    if (one.limited) all.push_back({.promotion = one.promotion});
  for (const auto& one : of->bill.lines)
    if (one.claimed) all.push_back({.sale = one.sale, .quantity = ordered.find(one.sku)->quantity});
  return all;
}

/// Two customers may have brought the same id at the same moment. It
/// is the order of whoever comes first; the other has his cart back.
call start_checkout(cart::checkout_started& fact) {
  auto shares = shares_in(fact.particulars, fact.lines);
  auto start = sagas::to_saga(
      "checkout", fact.order_id,
      purchase{fact.order_id, fact.customer, std::move(fact.lines), fact.total, fact.at, std::move(fact.particulars),
               std::move(shares), fact.waits, fact.screening, fact.authorize_by});
  start.otherwise =
      std::make_shared<const call>(to<cart::contract>(fact.customer, cart::reopen_after_checkout{fact.order_id}));
  return start;
}

/// A customer may ask again after a request was declined: each wish has a saga of its own.
std::string id_of_wish(const order::state& now, timestamp at) { return now.id + "~" + std::to_string(at.ns); }

call start_cancel(const order::cancellation_requested& fact, const order::state& now) {
  commerce::lines in_the_house;
  for (const auto& one : order::rest_of(now, now.restocked)) {
    auto line = *now.lines.find(one.sku);
    line.quantity = one.quantity;
    in_the_house.put(std::move(line));
  }
  return sagas::to_saga("cancel-order", id_of_wish(now, fact.at),
                        reversal{now.id,
                                 now.payment_id,
                                 std::move(in_the_house),
                                 now.total,
                                 fact.reason,
                                 {},
                                 {},
                                 now.placed_at,
                                 now.customer,
                                 means_in(now.particulars),
                                 shares_in(now.particulars, now.lines)});
}
call start_refund(const order::refund_accepted& fact, const order::state& now) {
  return sagas::to_saga(
      "refund-order", id_of_wish(now, fact.at),
      reversal{
          now.id, now.payment_id, {}, now.total, fact.reason, fact.grant.refund_id, fact.grant.amount, now.placed_at});
}
/// As a cancelled order does in its saga.
vector<call> free_shares(const order::refunded& fact, const order::state& now) {
  vector<call> calls;
  if (fact.unsent)
    for (const auto& taken : shares_in(now.particulars, now.lines)) calls.push_back(give_back(now.id, taken));
  return calls;
}
call start_restocking(const order::goods_returned& fact, const order::state& now) {
  // The inventory writes off units that were sold before their product was created, as a replacement's may have been.
  auto sold_at = now.placed_at;
  for (const auto& request : now.returns)
    if (order::has_issued_replacements(request) && !order::within(request.exchange_for, fact.lines).empty())
      sold_at = std::max(sold_at, request.asked_at);
  return sagas::to_saga("restock", now.id + "~" + fact.id, homecoming{now.id, fact.lines, sold_at});
}

call start_exchange(const order::exchange_begun& fact) {
  return sagas::to_saga("exchange", fact.order_id + "~" + fact.changed.id,
                        exchange{fact.order_id, fact.changed.id, fact.changed.exchange_for});
}

call fetch_guests_cart(const identity::person::guest_joined& fact) {
  return to<cart::contract>(fact.guest, cart::hand_over{fact.person});
}
call join_carts(const cart::handed_over& fact) { return to<cart::contract>(fact.to, cart::take_over{fact.lines}); }

call tell_ticker(const sale::announced& fact, const sale::state& now) {
  namespace ticker = commerce::sale_ticker;
  const auto& plan = *now.plan;
  const ticker::standing told{plan.sku,   plan.price, plan.from, plan.until,
                              plan.quota, fact.phase, fact.left, fact.number};
  return fact.phase == ticker::phase::over ? to<ticker::contract>(now.id, ticker::close{told})
                                           : to<ticker::contract>(now.id, told);
}

call put_on_the_shelf(const commerce::product::created& fact) {
  return to<inventory::contract>(fact.sku,
                                 inventory::initialise{fact.id, fact.initial_stock, fact.tracking == "untracked"});
}
call take_off_the_shelf(const commerce::product::removed& fact) {
  return to<inventory::contract>(fact.sku, inventory::retire{fact.id});
}

}  // namespace

vector<sagas::reaction> reactions() {
  using sagas::when;
  using sagas::when_with_state;
  namespace product = commerce::product;
  vector<sagas::reaction> all{
      when<cart::contract, cart::checkout_started>("start-checkout", start_checkout),
      signal_transfer_receipt(),
      start_direct_charge(),
      when_with_state<order::contract, order::cancellation_requested>("start-cancel", start_cancel)
          .ignore_rejection("saga_exists"),
      when_with_state<order::contract, order::refund_accepted>("start-repayment", start_refund),
      when_with_state<order::contract, order::goods_returned>("start-restocking", start_restocking),
      when_with_state<order::contract, order::refunded>("free-shares", free_shares),
      when<identity::person::contract, identity::person::guest_joined>("fetch-guests-cart", fetch_guests_cart),
      when<cart::contract, cart::handed_over>("join-carts", join_carts),
      when<order::contract, order::exchange_begun>("start-exchange", start_exchange),
      when_with_state<sale::contract, sale::announced>("tell-ticker", tell_ticker),
      when<product::contract, product::created>("initialise-stock", put_on_the_shelf).ignore_rejection("sku_taken"),
      when<product::contract, product::removed>("retire-stock", take_off_the_shelf),
  };
  for (auto& reaction : refund_reactions()) all.push_back(std::move(reaction));
  return all;
}

vector<sagas::definition> definitions() {
  return {checkout(),       checkout_v1(),       hosted_payment(), transfer_payment(), cancel_order(),
          refund_order(),   refund_order_v1(),   pay_out(),        tracked_pay_out(),  restock_goods(),
          exchange_goods(), exchange_goods_v1(), charge_directly()};
}

}  // namespace bv::commerce_sagas
