// The loss of a dispute first offsets failed refunds, because the customer now has that money. The rest is booked as a
// refund without a payout, up to the remaining amount. Anything above that is only recorded on the dispute. When a loss
// shrinks, the same happens in reverse.

#include <algorithm>
#include <bitvelocity/toolkit/money.hpp>

#include "actors/shared/processor/charge_back.hpp"
#include "actors/shop/commerce/rules/refunds/refunds.hpp"

namespace bv::commerce::payment {
namespace {

constexpr std::size_t disputes_max = 100;

/// Negative if more is booked than was lost.
std::int64_t unbooked_loss_minor(const state& now) {
  auto unbooked = disputed_loss_minor(now) - booked_loss_minor(now);
  for (const auto& entry : now.refunds)
    if (entry.status == refund_status::charged_back) unbooked -= entry.amount.minor;
  return unbooked;
}

std::string next_charge_back_id(const state& now, const std::string& dispute_id) {
  const auto first = common::charge_back_of(dispute_id);
  return now.refunds.find(first) ? first + "~" + std::to_string(now.refunds.size()) : first;
}

result<void> release_won_amount(refund_ledger& ledger, const std::string& dispute_id) {
  const auto& now = ledger.current();
  if (const auto won = std::min(-unbooked_loss_minor(now), booked_loss_minor(now)); won > 0)
    BV_TRY(ledger.book(next_charge_back_id(now, dispute_id), -won, "dispute_won", refund_status::booked));
  for (auto entry : now.refunds) {
    if (entry.status != refund_status::charged_back || unbooked_loss_minor(now) >= 0) continue;
    entry.status = refund_status::failed;
    ledger.update(std::move(entry));
  }
  return {};
}

}  // namespace

void offset_failed_refunds(refund_ledger& ledger) {
  const auto& now = ledger.current();
  for (auto entry : now.refunds) {
    if (entry.status != refund_status::failed || entry.amount.minor > unbooked_loss_minor(now)) continue;
    entry.status = refund_status::charged_back;
    ledger.update(std::move(entry));
  }
}

decision on(const state& now, const record_dispute& report, const runtime::context& ctx) {
  BV_TRY(require_captured(now));
  const auto& id = report.dispute.id;
  const auto* const known = now.disputes.find(id);
  if (known && *known == report.dispute) return std::vector<event>{};
  if (!known && now.disputes.size() >= disputes_max)
    return rejected("too_many_disputes", "a payment has at most " + std::to_string(disputes_max) + " disputes");

  refund_ledger ledger(now, ctx.now);
  const auto& next = ledger.current();
  ledger.record(report.dispute);
  BV_TRY(release_won_amount(ledger, id));
  offset_failed_refunds(ledger);
  if (const auto lost = std::min(unbooked_loss_minor(next), refundable_minor(next)); lost > 0)
    BV_TRY(ledger.book(next_charge_back_id(next, id), lost, "dispute_lost", refund_status::booked));
  return std::move(ledger).finish();
}

/// Sent for disputes that closed while a node of version 0.2.0 was in the cluster.
decision on(const state& now, const charge_back& lost, const runtime::context& ctx) {
  BV_TRY(require_captured(now));
  const auto refund_id = common::charge_back_of(lost.dispute_id);
  if (refundable_minor(now) == 0 || now.refunds.find(refund_id)) return std::vector<event>{};
  BV_TRY(require_same_currency(*now.amount, lost.amount));
  if (lost.amount.minor <= 0)
    return malformed("amount_not_positive", "the disputed amount must be positive", "chargeBack.amount.minor");
  refund_ledger ledger(now, ctx.now);
  BV_TRY(ledger.book(refund_id, std::min(lost.amount.minor, refundable_minor(now)), "dispute_lost",
                     refund_status::booked));
  return std::move(ledger).finish();
}

}  // namespace bv::commerce::payment
