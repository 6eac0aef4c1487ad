// The shop's ledger account pays the refunds of wallet payments, and may lack the money for days. Such a refund is
// pending until the ledger reports that it has sent enough. The reports name no refund, because one transfer can pay
// several, and a reversal's can arrive before its refund is booked.

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shop/commerce/rules/refunds/refunds.hpp"

namespace bv::commerce::payment {

bool is_paid_by_wallet(const state& now) { return now.means && now.means->provider == provider::wallet; }

bool awaits_repayments(const state& now, const runtime::context& ctx) {
  return is_paid_by_wallet(now) && !runtime::cluster_is_below(ctx.known, runtime::level_after_0_3) &&
         !mutated("wallet-refund-paid-early");
}

void refund_ledger::pay_from_repayments() {
  std::int64_t unassigned_minor = 0;
  for (const auto& transfer : state_.repayments) unassigned_minor += transfer.minor;
  // Refunds that an earlier version marked as paid have no provider ID, and their transfers were not reported.
  for (const auto& entry : state_.refunds)
    if (entry.status == refund_status::paid && !entry.provider_id.empty()) unassigned_minor -= entry.amount.minor;
  for (auto entry : state_.refunds) {
    if (entry.status != refund_status::pending || entry.amount.minor > unassigned_minor) continue;
    unassigned_minor -= entry.amount.minor;
    entry.status = refund_status::paid;
    entry.provider_id = state_.repayments.back().transfer_id;
    update(std::move(entry));
  }
}

decision on(const state& now, const repayment& sent, const runtime::context& ctx) {
  // A checkout that is undone can return money that this payment never counted as captured.
  if (!require_captured(now) || std::ranges::count(now.repayments, sent.transfer_id, &repayment::transfer_id) > 0)
    return std::vector<event>{};
  const repayment_recorded fact{sent, ctx.now};
  auto next = now;
  apply(next, fact);
  refund_ledger ledger(std::move(next), ctx.now);
  ledger.pay_from_repayments();
  auto events = std::move(ledger).finish();
  events.insert(events.begin(), fact);
  return events;
}

void apply(state& now, const repayment_recorded& fact) {
  now.repayments.push_back(fact.repayment);
  now.updated_at = fact.at;
}

}  // namespace bv::commerce::payment
