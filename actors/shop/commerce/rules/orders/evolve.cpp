// What its events make of an order.

#include <algorithm>

#include "actors/shop/commerce/rules/orders/decisions.hpp"

namespace bv::commerce::order {
namespace {

void move_to(state& now, status to, timestamp at) {
  now.status = to;
  now.updated_at = at;
}

void close_request(state& now) {
  now.request = request::none;
  now.granted.reset();
}

void finish(state& now, status to, const std::string& reason, timestamp at) {
  move_to(now, to, at);
  now.reason = reason;
  now.to_send.clear();
  close_request(now);
}

void use_up(state& now, const grant& granted) {
  add(now.returned, granted.lines);
  now.returned_replacements.insert(now.returned_replacements.end(), granted.replacements.begin(),
                                   granted.replacements.end());
  now.withheld_minor += granted.withheld_minor;
  if (!granted.refund_id.empty()) now.shortfall_minor = granted.shortfall_minor;  // an exchange leaves it as it is
  if (granted.unsent) now.to_send = less(now.to_send, granted.lines);
}

void apply(state& now, const placed& fact) {
  now.id = fact.id;
  now.customer = fact.customer;
  now.lines = fact.lines;
  now.total = fact.total;
  now.payment_id = fact.payment_id;
  now.placed_at = fact.at;
  now.expires_at = fact.expires_at;
  now.number = fact.number;
  now.particulars = fact.particulars;
  move_to(now, status::pending, fact.at);
}
void apply(state& now, const confirmed& fact) { move_to(now, status::confirmed, fact.at); }
void apply(state& now, const paid& fact) { move_to(now, status::paid, fact.at); }
void apply(state& now, const shipped& fact) {
  now.tracking_code = fact.tracking_code;
  move_to(now, status::shipped, fact.at);
}
void apply(state& now, const delivered& fact) { move_to(now, status::delivered, fact.at); }
void apply(state& now, const cancelled& fact) {
  now.withheld_minor = now.shortfall_minor = 0;
  finish(now, status::cancelled, fact.reason, fact.at);
}
void apply(state& now, const refunded& fact) {
  // Before orders heard of refunds, a saga brought everything back with the money.
  if (now.refunds.empty() && now.total.minor > 0) now.restocked = rest_of(now, {});
  now.refunded = fact.amount;
  finish(now, status::refunded, fact.reason, fact.at);
}
void apply(state& now, const cancellation_requested&) { now.request = request::cancellation; }
void apply(state& now, const refund_requested&) { now.request = request::refund; }
void apply(state& now, const request_declined&) { close_request(now); }
void apply(state& now, const refund_accepted& fact) {
  now.request = request::refund;
  now.granted = fact.grant;
}
void apply(state& now, const refund_recorded& fact) {
  now.refunds.put(refund{fact.refund_id, fact.amount, fact.at, fact.parts});
  // Not the sum: of refunds that were made before orders heard of them it knows only this way.
  const auto gone = now.total.minor - fact.left.minor;
  now.refunded = money{std::max(gone, now.refunded ? now.refunded->minor : 0), now.total.currency};
  if (fact.amount.minor < 0) {  // a chargeback that was won back
    now.refunded->minor = gone;
    if (resumes_after_win(now)) finish(now, status::delivered, {}, fact.at);
  }
  if (!now.granted || now.granted->refund_id != fact.refund_id) return;
  use_up(now, *now.granted);
  close_request(now);
}
void apply(state& now, const goods_returned& fact) { add(now.restocked, fact.lines); }
void apply(state& now, const parcel_sent& fact) {
  now.parcels.put(fact.parcel);
  now.to_send = fact.to_send;
  if (auto* const brought = now.returns.find(fact.parcel.return_id)) brought->status = return_status::exchanged;
}
void apply(state& now, const return_asked& fact) { now.returns.put(fact.asked); }
void apply(state& now, const return_changed& fact) { now.returns.put(fact.changed); }
void apply(state& now, const exchange_begun& fact) { now.returns.put(fact.changed); }
void apply(state& now, const settled_without_money& fact) { use_up(now, fact.grant); }
void apply(state& now, const dispute_noted& fact) {
  std::erase(now.disputes, fact.dispute_id);
  if (fact.open) now.disputes.push_back(fact.dispute_id);
}
void apply(state& now, const invoice_due&) { now.invoiced = true; }
void apply(state&, const customer_due&) {}
void apply(state& now, const texts_retained& fact) { now.retained_texts = fact.texts; }

}  // namespace

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::commerce::order
