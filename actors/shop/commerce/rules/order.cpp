// An order. The contract draws its states; `reach` is the only place that knows which way leads where.
//
// Money goes back through the order's payment, and through it alone: whoever makes a refund
// there, the order hears of it (`record_refund`) and draws the consequences in `settle`.
// Parcels and returns are decided in orders/.

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <chrono>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/rules/lines.hpp"
#include "actors/shop/commerce/rules/orders/decisions.hpp"
#include "actors/shop/commerce/rules/orders/refund_parts.hpp"
#include "actors/shop/commerce/rules/payments/payment_methods.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"

namespace bv::commerce::order {

namespace {

decision on(const state& now, const place& wish, const runtime::context& about) {
  if (now.status != status::unplaced) {
    if (now.customer == wish.customer && now.lines == wish.lines && now.total == wish.total &&
        now.payment_id == wish.payment_id)
      return std::vector<event>{};
    return rejected("order_exists", "another order already has this id");
  }
  BV_ASSIGN(const auto total, total_of(wish.lines));
  const auto& due = wish.particulars ? wish.particulars->bill.total : total;
  if (due != wish.total)
    return malformed("order_total_mismatch",
                     "the lines add up to " + to_text(due) + ", but the total is " + to_text(wish.total),
                     "place.total");
  BV_TRY(check_order_limits(wish.lines, total, about));
  const auto expires_at = unpaid_expiry(wish.particulars ? wish.particulars->means : std::nullopt, about);
  std::vector<event> events;  // an initializer list would copy the bill again
  events.emplace_back(placed{std::string(about.self.id()), wish.customer, wish.lines, wish.total, wish.payment_id,
                             about.now, expires_at, wish.number, wish.particulars});
  return events;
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
  // The usual case has nothing to settle, and needs no copy of the state with its bill and addresses.
  if (!is_fully_refunded(now)) return std::vector<event>{paid{about.now}};
  unfolding next{now};
  next.happened(paid{about.now});
  return settle(std::move(next), {}, "", about);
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

bool awaits_bank_transfer(const state& now) {
  return now.status == status::pending && now.particulars && now.particulars->means &&
         now.particulars->means->provider == provider::bank_transfer;
}

decision on(const state& now, const request_cancellation& wish, const runtime::context& about) {
  BV_TRY(reach(now, status::cancelled, {status::pending, status::confirmed, status::paid}));
  // Such an order holds goods for days without a payment. As for cancel_lines, the access check has admitted only its
  // customer and callers with order:write:any.
  if (!awaits_bank_transfer(now)) BV_TRY(require_customer(now, about.principal));
  if (now.request == request::cancellation) return std::vector<event>{};
  BV_TRY(require_no_request(now));
  BV_TRY(require_no_dispute(now));
  if (!now.parcels.empty())
    return rejected("order_transition", "a parcel has already shipped; cancel the unshipped lines instead");
  const bool by_staff = !about.principal.empty() && about.principal != now.customer;
  auto reason = wish.reason.value_or("");
  if (reason.empty() && by_staff) reason = "cancelled_by_staff";
  return std::vector<event>{cancellation_requested{std::move(reason), std::string(about.principal), about.now}};
}

decision on(const state& now, const request_refund& wish, const runtime::context& about) {
  BV_TRY(reach(now, status::refunded, {status::paid, status::shipped, status::delivered}));
  BV_TRY(require_customer(now, about.principal));
  if (now.request == request::refund) return std::vector<event>{};
  BV_TRY(require_no_request(now));
  BV_TRY(require_no_dispute(now));
  const auto reason = wish.reason.value_or("");
  std::vector<event> events{refund_requested{reason, std::string(about.principal), about.now}};
  // Nothing has left: there is nothing to judge.
  if (is_unsent(now)) {
    BV_ASSIGN(auto granted, grant_of(now, accept_refund{.everything = true}, fresh_id(refund_prefix, about), about));
    if (now.total.minor == 0) {
      unfolding next{now};
      next.happened(events.front());
      return give(std::move(next), std::move(granted), reason, about);
    }
    events.push_back(refund_accepted{std::move(granted), reason, "", about.now});
  }
  return events;
}

decision on(const state& now, const accept_refund& wish, const runtime::context& about) {
  BV_TRY(reach(now, status::refunded, {status::paid, status::shipped, status::delivered}));
  BV_TRY(require_merchant(now, about.principal));
  if (now.granted || now.request == request::cancellation) BV_TRY(require_no_request(now));
  BV_TRY(require_no_dispute(now));
  BV_ASSIGN(auto granted, grant_of(now, wish, fresh_id(refund_prefix, about), about));
  return give({now}, std::move(granted), wish.reason.value_or(""), about);
}

decision on(const state& now, const decline_refund& wish, const runtime::context& about) {
  BV_TRY(require_placed(now));
  BV_TRY(require_merchant(now, about.principal));
  if (now.request != request::refund) return std::vector<event>{};
  if (now.granted) BV_TRY(require_no_request(now));
  return std::vector<event>{request_declined{request::refund, wish.reason, about.now, std::string(about.principal)}};
}

decision on(const state& now, const record_refund& made, const runtime::context& about) {
  BV_TRY(require_placed(now));
  if (now.refunds.find(made.refund_id)) return std::vector<event>{};
  if (made.amount.minor < 0) return record_won_dispute(now, made, about);
  auto back = now.granted && now.granted->refund_id == made.refund_id ? back_with(now, *now.granted) : unit_list{};
  auto parts = refund_parts(now, made.refund_id, made.amount.minor);
  unfolding next{now};
  next.happened(
      refund_recorded{made.refund_id, made.amount, made.reason, about.now, made.left, std::move(parts), made.unpaid});
  return settle(std::move(next), std::move(back), made.reason, about);
}

decision on(const state& now, const complete_refund& done, const runtime::context& about) {
  if (now.status == status::refunded) return std::vector<event>{};
  BV_TRY(reach(now, status::refunded, {status::paid, status::shipped, status::delivered}));
  BV_TRY(require_same_currency(now.total, done.amount));
  if (done.amount.minor <= 0)
    return malformed("amount_not_positive", "the refund amount must be positive", "completeRefund.amount.minor");
  if (done.amount.minor > now.total.minor)
    return rejected("refund_above_total", "the order total was " + to_text(now.total) + ", so " + to_text(done.amount) +
                                              " cannot be refunded");
  return std::vector<event>{refunded{done.amount, done.reason, about.now, is_unsent(now)}};
}

decision on(const state& now, const decline_request& wish, const runtime::context& about) {
  if (now.request == request::none) return std::vector<event>{};
  unfolding next{now};
  next.happened(request_declined{now.request, wish.reason, about.now, {}});
  return settle(std::move(next), {}, wish.reason, about);
}

decision on(const state& now, const note_dispute& told, const runtime::context& about) {
  BV_TRY(require_placed(now));
  if ((std::ranges::count(now.disputes, told.dispute_id) > 0) == told.open) return std::vector<event>{};
  return std::vector<event>{dispute_noted{told.dispute_id, told.open, about.now}};
}

decision on(const state& now, const retain_texts& cmd, const runtime::context& ctx) {
  if (!now.retained_texts.empty()) return std::vector<event>{};
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  return std::vector<event>{texts_retained{cmd.texts}};
}

/// A confirmed order does not expire: its money may be taken at any moment, and its checkout ends it either way.
bool awaits_payment(const state& now) {
  return now.status == status::pending || (now.status == status::confirmed && mutated("confirmed-order-expires"));
}

timestamp unpaid_until(const state& now) {
  return now.expires_at == timestamp{} ? now.placed_at + unpaid_max_of_old : now.expires_at;
}

decision on(const state& now, const expire&, const runtime::context& about) {
  if (!awaits_payment(now) || about.now < unpaid_until(now)) return std::vector<event>{};
  return std::vector<event>{cancelled{"unpaid", about.now}};
}

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  auto caller = about;
  if (was_guest(about, now.customer)) caller.principal = now.customer;
  auto decided = std::visit([&](const auto& one) { return on(now, one, caller); }, asked);
  if (decided) add_paperwork(now, *decided, about.now);
  return decided;
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& now) {
  if (!awaits_payment(now)) return std::nullopt;
  return runtime::wake_up_at<command>{unpaid_until(now), expire{}};
}

}  // namespace bv::commerce::order

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_order() {
  return std::make_unique<runtime::typed_aggregate<order::contract>>(runtime::brief_rules{});
}
