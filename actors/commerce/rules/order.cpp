// An order. The contract draws its states; `reach` is the only place that knows which way leads where.
//
// Money goes back through the order's payment, and through it alone: whoever makes a refund
// there, the order hears of it (`record_refund`) and draws the consequences in `settle`.

#include <algorithm>
#include <chrono>
#include <initializer_list>

#include "actors/commerce/commerce.hpp"
#include "actors/commerce/order.hpp"
#include "actors/commerce/rules/lines.hpp"
#include "actors/commerce/rules/order_refunds.hpp"
#include "actors/commerce/rules/shop_rules.hpp"
#include "actors/runtime/refusal.hpp"
#include "base/mutation.hpp"

namespace bv::commerce::order {

void evolve(state& now, const event& happened);

namespace {

using decision = result<std::vector<event>>;

/// What follows from a command, one after the other; the state keeps up with it.
struct unfolding {
  template <class Fact>
  void happened(Fact fact) {
    events.emplace_back(std::move(fact));
    evolve(now, events.back());
  }
  state now;
  std::vector<event> events{};
};

/// Fresh for each decision of this order, and the same if it is made again.
std::string fresh_id(std::string_view what, const runtime::context& about) {
  return std::string(what) + std::to_string(about.version);
}

/// Clients hear of an order before it is placed.
result<void> require_placed(const state& now) {
  if (now.status != status::unplaced) return {};
  return runtime::for_now(unknown("order_unknown", "there is no such order"));
}

/// Checks that the order stands at one of `from`. It may come there yet if it is on its way; statuses are in
/// that order.
result<void> reach(const state& now, status to, std::initializer_list<status> from) {
  BV_TRY(require_placed(now));
  if (std::ranges::find(from, now.status) != from.end()) return {};
  auto refusal = rejected("order_transition", "an order that is " + std::string(to_string(now.status)) +
                                                  " can't become " + std::string(to_string(to)));
  const bool on_its_way = now.status < status::cancelled && now.status < std::ranges::max(from);
  return on_its_way ? runtime::for_now(std::move(refusal)) : refusal;
}

/// While a saga works on the customer's request, the order must not move on under it.
result<void> require_no_request(const state& now) {
  if (now.request == request::none) return {};
  return runtime::for_now(rejected("order_request_pending",
                                   "a " + std::string(to_string(now.request)) + " of this order is being worked on"));
}

/// The other side of the counter: who bought does not decide about the refund.
result<void> require_merchant(const state& now, bytes_view principal) {
  if (principal.empty() || principal != now.customer) return {};
  return forbidden("order_yours", "a customer can't decide about what comes back of an order of his own");
}

result<void> require_customer(const state& now, bytes_view principal) {
  if (principal.empty() || principal == now.customer) return {};  // empty: the system itself
  return forbidden("order_not_yours", "only its customer may ask for that");
}

/// Whether the parcel is still in the house.
bool unsent(const state& now) { return now.status == status::paid; }

/// What a refund leads to: an order whose last cent has gone back is refunded, and what has not left returns
/// to the shelf. `back`: goods that return anyway. While a saga cancels the order, it sees to all that itself.
decision settle(unfolding next, unit_list back, const std::string& reason, const runtime::context& about) {
  const auto& now = next.now;
  const bool bought = unsent(now) || now.status == status::shipped || now.status == status::delivered;
  if (bought && is_fully_refunded(now) && now.request != request::cancellation && !mutated("refund-unheard")) {
    if (unsent(now) || mutated("sent-goods-restocked")) back = rest_of(now, now.restocked);
    next.happened(refunded{*now.refunded, reason, about.now});
  }
  if (!back.empty()) next.happened(goods_returned{fresh_id("return-", about), std::move(back), about.now});
  return std::move(next.events);
}

decision on(const state& now, const place& wish, const runtime::context& about) {
  if (now.status != status::unplaced) {
    if (now.customer == wish.customer && now.lines == wish.lines && now.total == wish.total &&
        now.payment_id == wish.payment_id)
      return std::vector<event>{};
    return rejected("order_exists", "this id is another order already");
  }
  BV_ASSIGN(const auto total, total_of(wish.lines));
  if (total != wish.total)
    return malformed("order_total_mismatch",
                     "the lines add up to " + to_text(total) + ", the total says " + to_text(wish.total),
                     "place.total");
  BV_TRY(check_order_limits(wish.lines, total, about));
  return std::vector<event>{placed{std::string(about.self.id()), wish.customer, wish.lines, wish.total, wish.payment_id,
                                   about.now, about.now + std::chrono::minutes{rules_of(about).payment_minutes}}};
}

decision on(const state& now, const confirm&, const runtime::context& about) {
  if (now.status == status::confirmed) return std::vector<event>{};
  BV_TRY(reach(now, status::confirmed, {status::pending}));
  BV_TRY(require_no_request(now));
  return std::vector<event>{confirmed{about.now}};
}

decision on(const state& now, const mark_paid&, const runtime::context& about) {
  if (now.status == status::paid) return std::vector<event>{};
  BV_TRY(reach(now, status::paid, {status::confirmed}));
  BV_TRY(require_no_request(now));
  unfolding next{now};
  next.happened(paid{about.now});
  return settle(std::move(next), {}, "", about);
}

decision on(const state& now, const ship& wish, const runtime::context& about) {
  BV_TRY(reach(now, status::shipped, {status::paid}));
  BV_TRY(require_no_request(now));
  return std::vector<event>{shipped{wish.tracking_code.value_or(""), about.now}};
}

decision on(const state& now, const deliver&, const runtime::context& about) {
  BV_TRY(reach(now, status::delivered, {status::shipped}));
  return std::vector<event>{delivered{about.now}};
}

decision on(const state& now, const cancel& wish, const runtime::context& about) {
  if (now.status == status::unplaced || now.status == status::cancelled) return std::vector<event>{};
  BV_TRY(reach(now, status::cancelled, {status::pending, status::confirmed, status::paid}));
  return std::vector<event>{cancelled{wish.reason, about.now}};
}

decision on(const state& now, const request_cancellation& wish, const runtime::context& about) {
  BV_TRY(reach(now, status::cancelled, {status::pending, status::confirmed, status::paid}));
  BV_TRY(require_customer(now, about.principal));
  if (now.request == request::cancellation) return std::vector<event>{};
  BV_TRY(require_no_request(now));
  return std::vector<event>{cancellation_requested{wish.reason.value_or(""), std::string(about.principal), about.now}};
}

decision on(const state& now, const request_refund& wish, const runtime::context& about) {
  BV_TRY(reach(now, status::refunded, {status::paid, status::shipped, status::delivered}));
  BV_TRY(require_customer(now, about.principal));
  if (now.request == request::refund) return std::vector<event>{};
  BV_TRY(require_no_request(now));
  const auto reason = wish.reason.value_or("");
  std::vector<event> events{refund_requested{reason, std::string(about.principal), about.now}};
  // Nothing has left: there is nothing to judge.
  if (unsent(now)) {
    BV_ASSIGN(auto granted, grant_of(now, accept_refund{.everything = true}, fresh_id(refund_prefix, about)));
    events.push_back(refund_accepted{std::move(granted), reason, "", about.now});
  }
  return events;
}

decision on(const state& now, const accept_refund& wish, const runtime::context& about) {
  BV_TRY(reach(now, status::refunded, {status::paid, status::shipped, status::delivered}));
  BV_TRY(require_merchant(now, about.principal));
  if (now.granted || now.request == request::cancellation) BV_TRY(require_no_request(now));
  BV_ASSIGN(auto granted, grant_of(now, wish, fresh_id(refund_prefix, about)));
  return std::vector<event>{
      refund_accepted{std::move(granted), wish.reason.value_or(""), std::string(about.principal), about.now}};
}

decision on(const state& now, const decline_refund& wish, const runtime::context& about) {
  BV_TRY(require_placed(now));
  BV_TRY(require_merchant(now, about.principal));
  if (now.request != request::refund) return std::vector<event>{};
  if (now.granted) BV_TRY(require_no_request(now));
  return std::vector<event>{request_declined{request::refund, wish.reason, about.now, std::string(about.principal)}};
}

decision on(const state& now, const take_back& wish, const runtime::context& about) {
  BV_TRY(reach(now, status::refunded, {status::shipped, status::delivered, status::refunded}));
  BV_TRY(require_merchant(now, about.principal));
  BV_TRY(require_units(rest_of(now, now.restocked), wish.lines));
  return std::vector<event>{goods_returned{fresh_id("return-", about), wish.lines, about.now}};
}

decision on(const state& now, const record_refund& made, const runtime::context& about) {
  BV_TRY(require_placed(now));
  if (now.refunds.find(made.refund_id)) return std::vector<event>{};
  unit_list back;
  if (now.granted && now.granted->refund_id == made.refund_id && (now.granted->restock || unsent(now)))
    back = within(rest_of(now, now.restocked), now.granted->lines);
  unfolding next{now};
  next.happened(refund_recorded{made.refund_id, made.amount, made.reason, about.now, made.left});
  return settle(std::move(next), std::move(back), made.reason, about);
}

decision on(const state& now, const complete_refund& done, const runtime::context& about) {
  if (now.status == status::refunded) return std::vector<event>{};
  BV_TRY(reach(now, status::refunded, {status::paid, status::shipped, status::delivered}));
  BV_TRY(require_same_currency(now.total, done.amount));
  if (done.amount.minor <= 0)
    return malformed("amount_not_positive", "a refund is above 0", "completeRefund.amount.minor");
  if (done.amount.minor > now.total.minor)
    return rejected("refund_above_total",
                    "the order was worth " + to_text(now.total) + ", " + to_text(done.amount) + " can't go back");
  return std::vector<event>{refunded{done.amount, done.reason, about.now}};
}

decision on(const state& now, const decline_request& wish, const runtime::context& about) {
  if (now.request == request::none) return std::vector<event>{};
  unfolding next{now};
  next.happened(request_declined{now.request, wish.reason, about.now, {}});
  return settle(std::move(next), {}, wish.reason, about);
}

bool awaits_payment(const state& now) { return now.status == status::pending || now.status == status::confirmed; }

timestamp unpaid_until(const state& now) {
  return now.expires_at == timestamp{} ? now.placed_at + unpaid_max_of_old : now.expires_at;
}

decision on(const state& now, const expire&, const runtime::context& about) {
  if (!awaits_payment(now) || about.now < unpaid_until(now)) return std::vector<event>{};
  return std::vector<event>{cancelled{"unpaid", about.now}};
}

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
  close_request(now);
}

void apply(state& now, const placed& fact) {
  now.id = fact.id;
  now.customer = fact.customer;
  now.lines = fact.lines;
  now.total = fact.total;
  now.payment_id = fact.payment_id;
  now.placed_at = fact.at;
  now.expires_at = fact.expires_at;
  move_to(now, status::pending, fact.at);
}
void apply(state& now, const confirmed& fact) { move_to(now, status::confirmed, fact.at); }
void apply(state& now, const paid& fact) { move_to(now, status::paid, fact.at); }
void apply(state& now, const shipped& fact) {
  now.tracking_code = fact.tracking_code;
  move_to(now, status::shipped, fact.at);
}
void apply(state& now, const delivered& fact) { move_to(now, status::delivered, fact.at); }
void apply(state& now, const cancelled& fact) { finish(now, status::cancelled, fact.reason, fact.at); }
void apply(state& now, const refunded& fact) {
  // Before orders heard of refunds, a saga brought everything back with the money.
  if (now.refunds.empty()) now.restocked = rest_of(now, {});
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
  now.refunds.put(refund{fact.refund_id, fact.amount, fact.at});
  // Not the sum: of refunds that were made before orders heard of them it knows only this way.
  const auto gone = now.total.minor - fact.left.minor;
  now.refunded = money{std::max(gone, now.refunded ? now.refunded->minor : 0), now.total.currency};
  if (!now.granted || now.granted->refund_id != fact.refund_id) return;
  add(now.returned, now.granted->lines);
  close_request(now);
}
void apply(state& now, const goods_returned& fact) { add(now.restocked, fact.lines); }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& now) {
  if (!awaits_payment(now)) return std::nullopt;
  return runtime::wake_up_at<command>{unpaid_until(now), expire{}};
}

}  // namespace bv::commerce::order

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_order() {
  return std::make_unique<runtime::typed_aggregate<order::contract>>();
}
