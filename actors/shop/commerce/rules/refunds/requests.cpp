// Refunds that staff or an order request.

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/money.hpp>

#include "actors/shared/processor/charge_back.hpp"
#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/rules/refunds/refunds.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"

namespace bv::commerce::payment {
namespace {

result<void> require_other_person(const state& now, const runtime::context& ctx) {
  if (ctx.principal.empty() || ctx.principal != now.customer) return {};
  if (now.order_id.empty()) return forbidden("payment_yours", "nobody can refund their own payment");
  return forbidden("payment_yours",
                   "nobody can refund their own payment; cancel order " + now.order_id + " or request a refund of it");
}

result<void> require_no_chargeback(const state& now) {
  const auto open = std::ranges::find(now.disputes, true, &dispute::blocks_refunds);
  if (open == now.disputes.end()) return {};
  return runtime::for_now(rejected("payment_disputed", "no refund is possible while dispute " + open->id + " is open"));
}

result<void> require_free_refund_id(const std::string& id, const runtime::context& ctx) {
  const auto reserved = [](const std::string& owner) {
    return malformed("refund_id_reserved", "this refund id is reserved for " + owner, "makeRefund.refundId");
  };
  if (!ctx.principal.empty() && order::is_made_by_saga(id)) return reserved("orders");
  if (common::is_charge_back(id)) return reserved("disputes");
  if (id.starts_with(provider_refund_prefix)) return reserved("the provider");
  return {};
}

std::int64_t failed_refunds_minor(const state& now) {
  std::int64_t sum = 0;
  for (const auto& entry : now.refunds)
    if (entry.status == refund_status::failed) sum += entry.amount.minor;
  return sum;
}

result<refund> find_failed_refund(const state& now, const std::string& id, const runtime::context& ctx) {
  BV_TRY(require_other_person(now, ctx));
  const auto* const found = now.refunds.find(id);
  if (!found) return unknown("refund_unknown", "the payment has no refund " + id);
  if (found->status != refund_status::failed)
    return rejected("refund_not_failed", "refund " + id + " is " + std::string(to_string(found->status)));
  BV_TRY(require_no_chargeback(now));
  return *found;
}

}  // namespace

decision on(const state& now, const make_refund& request, const runtime::context& ctx) {
  if (const auto* const made = now.refunds.find(request.refund_id)) {
    if (!request.amount || *request.amount == made->amount) return std::vector<event>{};
    return rejected("refund_conflict",
                    "refund " + made->id + " already exists with the amount " + to_text(made->amount));
  }
  BV_TRY(require_free_refund_id(request.refund_id, ctx));
  BV_TRY(require_captured(now));
  if (now.status == status::refunded) return rejected("payment_transition", "the payment is already refunded in full");
  BV_TRY(require_other_person(now, ctx));
  BV_TRY(require_no_chargeback(now));

  refund_ledger ledger(now, ctx.now);
  const common::money remaining{refundable_minor(now), now.amount->currency};
  const common::money failed{failed_refunds_minor(now), remaining.currency};
  if (remaining.minor == 0 && request.amount.value_or(failed) == failed) {
    // An order would wait for a refund with its ID.
    if (ctx.principal.empty()) return rejected("payment_transition", "only failed refunds remain to be paid");
    ledger.retry_failed();
    return std::move(ledger).finish();
  }
  const auto amount = request.amount.value_or(remaining);
  BV_TRY(require_same_currency(remaining, amount));
  if (amount.minor <= 0)
    return malformed("amount_not_positive", "the refund amount must be positive", "makeRefund.amount.minor");
  if (amount.minor > remaining.minor)
    return rejected("refund_above_captured", to_text(remaining) + " of the captured amount remains, so " +
                                                 to_text(amount) + " cannot be refunded" +
                                                 (failed.minor > 0 ? "; retry the failed refunds instead" : ""));
  auto initial = tracks_refunds(now, ctx) ? refund_status::owed : refund_status::booked;
  if (awaits_repayments(now, ctx)) initial = refund_status::pending;
  BV_TRY(ledger.book(request.refund_id, amount.minor, request.reason.value_or(""), initial));
  return std::move(ledger).finish();
}

decision on(const state& now, const retry_refund& request, const runtime::context& ctx) {
  BV_ASSIGN(const auto failed, find_failed_refund(now, request.refund_id, ctx));
  refund_ledger ledger(now, ctx.now);
  ledger.retry(failed);
  return std::move(ledger).finish();
}

decision on(const state& now, const settle_refund& request, const runtime::context& ctx) {
  BV_ASSIGN(auto settled, find_failed_refund(now, request.refund_id, ctx));
  // A cancellation returns everything that the provider still has, which includes this amount.
  if (const auto ordered = find_order(ctx, now.order_id); ordered && ordered->status == order::status::paid)
    return rejected("order_cancellable",
                    "order " + now.order_id + " can still be cancelled; retry the refund, or ship the order first");
  settled.status = refund_status::paid_by_hand;
  refund_ledger ledger(now, ctx.now);
  ledger.update(std::move(settled));
  return std::move(ledger).finish();
}

}  // namespace bv::commerce::payment
