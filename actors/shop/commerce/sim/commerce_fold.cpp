#include "actors/shop/commerce/sim/commerce_fold.hpp"

#include <algorithm>
#include <bitvelocity/simulation/checker.hpp>

#include "actors/shared/risk/rules/history.hpp"

namespace bv::sim {
namespace {

std::optional<common::money> sum_of(const commerce::cart::state& of) {
  std::optional<common::money> sum;
  for (const auto& line : of.lines) {
    if (!sum) sum = common::money{0, line.unit_price.currency};
    sum->minor += line.unit_price.minor * line.quantity;
  }
  return sum;
}

void put_on_shelf(commerce::inventory::state& now, std::int64_t units) {
  now.available += units;
  now.low = now.low && !now.untracked && now.available <= now.reorder_point;
}

void close_hold(commerce::inventory::state& now, const std::string& id, std::int64_t units) {
  now.reservations.erase(id);
  now.holds.erase(id);
  now.reserved -= units;
}

void note_count(commerce::inventory::state& now, const commerce::inventory::shelf_count& count) {
  if (const auto* last = now.shelves.find(count.sensor)) now.unpicked -= last->units;
  now.unpicked = std::min(now.claimed, std::max<std::int64_t>(0, now.unpicked + count.units));
  now.sensed = true;
  now.shelves.put(count);
  if (count.removed) now.shelves.erase(count.sensor);
}

void note_claim(commerce::inventory::state& now, const commerce::inventory::shelf_claim& rest) {
  const auto* const claim = now.claims.find(rest.id);
  if (!claim) return;
  const auto shipped_unseen = std::max<std::int64_t>(0, now.unpicked - now.claimed);
  const std::int64_t ended = claim->quantity - rest.quantity;
  const auto shipped_now =
      rest.shipped > claim->shipped ? std::min<std::int64_t>(ended, rest.shipped - claim->shipped) : 0;
  now.claimed -= ended;
  now.unpicked = std::min(now.unpicked, now.claimed + shipped_unseen + shipped_now);
  now.claims.put(rest);
  if (rest.quantity == 0) now.claims.erase(rest.id);
}

}  // namespace

void fold(commerce::cart::state& now, const commerce::cart::event& happened) {
  using namespace commerce::cart;
  std::visit(
      cases{[&](const item_added& fact) { now.lines.put(fact.line); },
            [&](const quantity_set& fact) { now.lines.put(fact.line); },
            [&](const item_removed& fact) { now.lines.erase(fact.sku); }, [&](const cleared&) { now.lines.clear(); },
            [&](const checkout_started& fact) { now.checking_out = fact.order_id; },
            [&](const checkout_completed&) {
              now.lines.clear();
              now.checking_out.clear();
            },
            [&](const handed_over&) { now.lines.clear(); },
            [&](const checkout_reopened&) {
              now.checking_out.clear();
              if (now.risk_history) risk::mark_failed(*now.risk_history, now.touched_at);
            },
            [&](const risk_assessed& fact) {
              if (!now.risk_history) now.risk_history = risk::history{};
              risk::add_attempt(*now.risk_history, fact.assessment);
            },
            [&](const expired&) { now.lines.clear(); }, [&](const quoted& fact) { now.lines = fact.lines; }},
      happened);
  if (const auto* fact = std::get_if<quoted>(&happened))
    now.quotes = fact->quotes;
  else if (!std::holds_alternative<checkout_started>(happened) &&
           !std::holds_alternative<checkout_reopened>(happened) && !std::holds_alternative<risk_assessed>(happened))
    now.quotes.clear();
  now.touched_at = std::visit([](const auto& fact) { return fact.at; }, happened);
  now.total = sum_of(now);
}

void fold(commerce::inventory::state& now, const commerce::inventory::event& happened) {
  using namespace commerce::inventory;
  std::visit(cases{[&](const initialised& fact) {
                     if (!now.sku.empty()) now.owned_since = fact.at;
                     now.sku = fact.sku;
                     now.product_id = fact.product_id;
                     now.received += fact.quantity;
                     now.successor = std::nullopt;
                     now.untracked = fact.untracked;
                     for (const auto& held : now.reservations) now.former_until = held.expires_at;
                     for (const auto& held : now.holds) now.holds.find(held.id)->former = true;
                     put_on_shelf(now, fact.quantity);
                   },
                   [&](const received& fact) {
                     now.received += fact.quantity;
                     put_on_shelf(now, fact.quantity);
                   },
                   [&](const adjusted& fact) {
                     if (fact.tracking) now.untracked = fact.tracking == "untracked";
                     now.received += fact.delta;
                     put_on_shelf(now, fact.delta);
                     if (fact.shelf) note_count(now, *fact.shelf);
                     if (fact.claim) note_claim(now, *fact.claim);
                   },
                   [&](const reserved& fact) {
                     put_on_shelf(now, -std::int64_t{fact.quantity});
                     now.reserved += fact.quantity;
                     if (fact.expires_at == timestamp{})
                       now.holds.put({fact.reservation_id, fact.quantity});
                     else
                       now.reservations.put({fact.reservation_id, fact.quantity, fact.expires_at, fact.by});
                   },
                   [&](const released& fact) {
                     close_hold(now, fact.reservation_id, fact.quantity);
                     if (fact.written_off)
                       now.received -= fact.quantity;
                     else
                       put_on_shelf(now, fact.quantity);
                   },
                   [&](const reservation_expired& fact) {
                     close_hold(now, fact.reservation_id, fact.quantity);
                     if (fact.written_off)
                       now.received -= fact.quantity;
                     else
                       put_on_shelf(now, fact.quantity);
                   },
                   [&](const committed& fact) {
                     close_hold(now, fact.reservation_id, fact.quantity);
                     now.sold += fact.quantity;
                     if (!now.sensed) return;
                     now.claims.put({fact.reservation_id, fact.quantity, 0});
                     now.claimed += fact.quantity;
                     now.unpicked += fact.quantity;
                   },
                   [&](const restocked& fact) {
                     now.sold -= fact.quantity;
                     if (fact.written_off)
                       now.received -= fact.quantity;
                     else
                       put_on_shelf(now, fact.quantity);
                   },
                   [&](const retired& fact) {
                     if (now.successor && now.successor->product_id == fact.product_id)
                       now.successor = std::nullopt;
                     else
                       now.product_id.clear();
                   },
                   [&](const succeeding& fact) { now.successor = fact.successor; },
                   [&](const reorder_needed& fact) {
                     now.low = true;
                     now.reorder_point = fact.reorder_point;
                   }},
             happened);
}

void fold(commerce::order::state& now, const commerce::order::event& happened) {
  using namespace commerce::order;
  const auto reach = [&](status to, timestamp at) {
    now.status = to;
    now.updated_at = at;
  };
  const auto end = [&](status to, const std::string& reason, timestamp at) {
    reach(to, at);
    now.reason = reason;
    now.to_send.clear();
    now.request = request::none;
    now.granted = std::nullopt;
  };
  const auto gather = [](auto& into, const auto& lines) {
    for (const auto& one : lines) {
      const auto* before = into.find(one.sku);
      into.put({one.sku, one.quantity + (before ? before->quantity : 0)});
    }
  };
  const auto done_with = [&](const grant& granted) {
    gather(now.returned, granted.lines);
    for (const auto& back : granted.replacements) now.returned_replacements.push_back(back);
    now.withheld_minor += granted.withheld_minor;
    if (!granted.refund_id.empty()) now.shortfall_minor = granted.shortfall_minor;
    for (const auto& one : granted.lines)
      if (auto* const left = now.to_send.find(one.sku); granted.unsent && left && (left->quantity -= one.quantity) == 0)
        now.to_send.erase(one.sku);
  };
  std::visit(
      cases{[&](const placed& fact) {
              now.number = fact.number;
              now.particulars = fact.particulars;
              now.id = fact.id;
              now.customer = fact.customer;
              now.lines = fact.lines;
              now.total = fact.total;
              now.payment_id = fact.payment_id;
              now.placed_at = fact.at;
              now.expires_at = fact.expires_at;
              reach(status::pending, fact.at);
            },
            [&](const confirmed& fact) { reach(status::confirmed, fact.at); },
            [&](const paid& fact) { reach(status::paid, fact.at); },
            [&](const shipped& fact) {
              now.tracking_code = fact.tracking_code;
              reach(status::shipped, fact.at);
            },
            [&](const delivered& fact) { reach(status::delivered, fact.at); },
            [&](const cancelled& fact) {
              now.withheld_minor = now.shortfall_minor = 0;
              end(status::cancelled, fact.reason, fact.at);
            },
            [&](const refunded& fact) {
              if (now.refunds.empty() && now.total.minor > 0) {  // of old: its saga brought all of it back
                now.restocked.clear();
                for (const auto& line : now.lines) now.restocked.put({line.sku, line.quantity});
              }
              now.refunded = fact.amount;
              end(status::refunded, fact.reason, fact.at);
            },
            [&](const refund_accepted& fact) {
              now.request = request::refund;
              now.granted = fact.grant;
            },
            [&](const refund_recorded& fact) {
              now.refunds.put({fact.refund_id, fact.amount, fact.at, fact.parts});
              const auto before = now.refunded ? now.refunded->minor : 0;
              now.refunded = common::money{std::max(before, now.total.minor - fact.left.minor), now.total.currency};
              if (fact.amount.minor < 0) {
                now.refunded->minor = now.total.minor - fact.left.minor;
                bool has_goods = !now.parcels.empty();
                for (const auto& line : now.lines) {
                  const auto* back = now.restocked.find(line.sku);
                  has_goods = has_goods || !back || back->quantity < line.quantity;
                }
                if (now.status == status::refunded && has_goods) end(status::delivered, "", fact.at);
              }
              if (!now.granted || now.granted->refund_id != fact.refund_id) return;
              done_with(*now.granted);
              now.request = request::none;
              now.granted = std::nullopt;
            },
            [&](const goods_returned& fact) { gather(now.restocked, fact.lines); },
            [&](const parcel_sent& fact) {
              now.parcels.put(fact.parcel);
              now.to_send = fact.to_send;
              if (!fact.parcel.return_id.empty())
                now.returns.find(fact.parcel.return_id)->status = return_status::exchanged;
            },
            [&](const return_asked& fact) { now.returns.put(fact.asked); },
            [&](const return_changed& fact) { now.returns.put(fact.changed); },
            [&](const exchange_begun& fact) { now.returns.put(fact.changed); },
            [&](const settled_without_money& fact) { done_with(fact.grant); },
            [&](const dispute_noted& fact) {
              if (fact.open) return now.disputes.push_back(fact.dispute_id);
              std::erase(now.disputes, fact.dispute_id);
            },
            [&](const invoice_due&) { now.invoiced = true; },
            [](const customer_due&) {},
            [&](const texts_retained& fact) { now.retained_texts = fact.texts; },
            [&](const cancellation_requested&) { now.request = request::cancellation; },
            [&](const refund_requested&) { now.request = request::refund; },
            [&](const request_declined&) {
              now.request = request::none;
              now.granted = std::nullopt;
            }},
      happened);
}

void fold(commerce::payment::state& now, const commerce::payment::event& happened) {
  using namespace commerce::payment;
  const auto reach = [&](status to) { now.status = to; };
  const auto count_refunds = [&](bool complete) {
    for (const auto& one : now.refunds) complete = complete && one.status != refund_status::failed;
    reach(complete ? status::refunded : status::captured);
  };
  std::visit(cases{[&](const requested& fact) {
                     now.id = fact.id;
                     now.order_id = fact.order_id;
                     now.customer = fact.customer;
                     now.amount = fact.amount;
                     now.requested_at = fact.at;
                     now.expires_at = fact.expires_at;
                     now.means = fact.means;
                     reach(status::requested);
                   },
                   [&](const authorized& fact) {
                     now.authorization_code = fact.authorization_code;
                     reach(status::authorized);
                   },
                   [&](const declined& fact) {
                     now.reason = fact.reason;
                     now.decline_cause = fact.cause;
                     reach(status::declined);
                   },
                   [&](const attempt_failed& fact) { now.failed_attempts = fact.attempt; },
                   [&](const captured&) { reach(status::captured); },
                   [&](const voided& fact) {
                     now.id = fact.id;
                     now.reason = fact.reason;
                     reach(status::voided);
                   },
                   [&](const refund_made& fact) {
                     now.refunds.put({fact.refund_id, fact.amount, fact.at, fact.status});
                     if (!now.refunded) now.refunded = common::money{0, fact.amount.currency};
                     now.refunded->minor += fact.amount.minor;
                     count_refunds(fact.left.minor == 0);
                   },
                   [&](const customer_awaited& fact) {
                     now.pay_by = fact.pay_by;
                     now.redirect_url = fact.redirect_url;
                     if (fact.account) now.transfer = transfer{*fact.account, fact.reference};
                   },
                   [&](const transfer_received& fact) {
                     if (now.transfer) now.transfer->received_at = fact.at;
                   },
                   [&](const transfer_repaid& fact) {
                     if (now.transfer) now.transfer->repaid_minor += fact.amount.minor;
                   },
                   [&](const refund_updated& fact) {
                     now.refunds.put(fact.refund);
                     count_refunds(now.refunded == now.amount);
                   },
                   [&](const dispute_recorded& fact) { now.disputes.put(fact.dispute); },
                   [&](const charge_started& fact) { now.reference = fact.reference; },
                   [&](const repayment_recorded& fact) { now.repayments.push_back(fact.repayment); },
                   [&](const timed_out&) { reach(status::timed_out); }},
             happened);
  now.updated_at = std::visit([](const auto& fact) { return fact.at; }, happened);
  if (now.status != status::requested) now.redirect_url.clear();
  if (!now.amount || !now.transfer || now.transfer->received_at == timestamp{}) return;
  const bool stands = now.status >= status::requested && now.status <= status::refunded;
  const auto kept = stands ? now.amount->minor - (now.refunded ? now.refunded->minor : 0) : 0;
  now.transfer->to_repay_minor = now.amount->minor - kept - now.transfer->repaid_minor;
}

bool ends_order(std::string_view id) { return id == "order-returned"; }

bool is_sagas_refund(std::string_view id) { return id == "order-cancelled" || id == "order-returned"; }

bool is_orders_refund(std::string_view id) { return is_sagas_refund(id) || id.starts_with("order-refund-"); }

}  // namespace bv::sim
