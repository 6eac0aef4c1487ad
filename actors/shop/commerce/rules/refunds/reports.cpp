// What the provider reports about refunds: in its response to a saga, or in a webhook. Reports arrive twice and out of
// order, so within one attempt a status only moves forward.
//
// One refund at the provider can pay several of ours. A reversal, or a refund from the provider's dashboard, may return
// money that an earlier refund was still about to return. All of them then have the same provider ID.

#include <algorithm>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <chrono>

#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/rules/refunds/refunds.hpp"

namespace bv::commerce::payment {
namespace {

/// The webhook that ends a pending refund can be lost, or not be configured.
constexpr std::chrono::hours pending_check_interval{6};

timestamp check_due_at(const refund& pending) {
  return std::max(pending.at, pending.checked_at) + pending_check_interval;
}

bool is_reported(const refund& entry, const report_refund& report) {
  if (!report.provider_id.empty() && entry.provider_id == report.provider_id) return true;
  if (!report.refund_id.empty()) return entry.id == report.refund_id && entry.attempt == report.attempt;
  // Reversals of version 0.2.0 are not marked at the provider.
  const bool may_be_reversal =
      report.reversal || (entry.status == refund_status::booked && entry.amount == report.amount);
  return may_be_reversal && order::ends_payment(entry.id) && entry.attempt == 0 && entry.provider_id.empty();
}

void advance_refund(refund_ledger& ledger, refund entry, const report_refund& report) {
  // The customer of an untracked refund has been notified, so only a failure changes anything.
  if (entry.status == refund_status::booked && report.status != refund_status::failed) return;
  const bool adds_provider_id = entry.provider_id.empty() && !report.provider_id.empty();
  if (report.status < entry.status || (report.status == entry.status && !adds_provider_id)) return;
  entry.status = report.status;
  entry.failure = report.failure;
  if (adds_provider_id) entry.provider_id = report.provider_id;
  ledger.update(std::move(entry));
}

/// A refund from the provider's dashboard pays failed refunds first. The rest is a new refund.
result<void> book_provider_refund(refund_ledger& ledger, const report_refund& report) {
  const auto& now = ledger.current();
  auto unbooked = report.amount.minor;
  for (const auto& entry : now.refunds)
    if (is_reported(entry, report)) unbooked -= entry.amount.minor;
  for (const auto& entry : now.refunds) {
    if (entry.status != refund_status::failed || entry.amount.minor > unbooked || is_reported(entry, report)) continue;
    unbooked -= entry.amount.minor;
    ledger.update({entry.id, entry.amount, entry.at, report.status, entry.attempt + 1, report.provider_id, {}, {}});
  }
  const auto id = std::string(provider_refund_prefix) + report.provider_id;
  const auto minor = std::min(unbooked, refundable_minor(now));
  if (minor <= 0 || now.refunds.find(id)) return {};
  BV_TRY(ledger.book(id, minor, "refunded_at_provider", refund_status::pending));
  advance_refund(ledger, *now.refunds.find(id), report);
  return {};
}

}  // namespace

decision refund_remainder(const state& now, const reverse& reversal, const runtime::context& ctx) {
  if (now.refunds.find(reversal.refund_id)) return std::vector<event>{};
  refund_ledger ledger(now, ctx.now);
  auto initial = tracks_refunds(now, ctx) ? refund_status::paid : refund_status::booked;
  if (awaits_repayments(now, ctx)) initial = refund_status::pending;
  if (const auto minor = refundable_minor(now); minor > 0)
    BV_TRY(ledger.book(reversal.refund_id, minor, reversal.reason, initial));
  ledger.pay_from_repayments();
  ledger.retry_failed();  // the reversal has paid them too, which the next attempt finds out
  return std::move(ledger).finish();
}

decision refund_remainder(const state& now, const reverse_unpaid& reversal, const runtime::context& ctx) {
  if (now.refunds.find(reversal.refund_id)) return std::vector<event>{};
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  refund_ledger ledger(now, ctx.now);
  if (reversal.status != refund_status::failed) ledger.retry_failed();
  if (const auto minor = refundable_minor(now); minor > 0) {
    BV_TRY(ledger.book(reversal.refund_id, minor, reversal.reason, refund_status::pending));
    advance_refund(ledger, *ledger.current().refunds.find(reversal.refund_id),
                   {{}, 0, true, reversal.provider_id, {}, reversal.status, reversal.failure});
  }
  offset_failed_refunds(ledger);
  return std::move(ledger).finish();
}

decision on(const state& now, const report_refund& report, const runtime::context& ctx) {
  // A checkout that is undone can refund at the provider what this payment never counted as captured.
  if (!require_captured(now)) return std::vector<event>{};
  BV_TRY(require_same_currency(*now.amount, report.amount));
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  const bool failed = report.status == refund_status::failed;
  if (report.reversal && failed && refundable_minor(now) > 0 && !now.refunds.find(order::refund_of_cancelled))
    return failure(error_kind::unavailable, "payment_changed", "the reversal is not booked yet");

  refund_ledger ledger(now, ctx.now);
  for (const auto& entry : now.refunds)
    if (is_reported(entry, report)) advance_refund(ledger, entry, report);
  if (report.refund_id.empty() && !report.reversal && !failed) BV_TRY(book_provider_refund(ledger, report));
  offset_failed_refunds(ledger);
  return std::move(ledger).finish();
}

decision on(const state& now, const check_refunds&, const runtime::context& ctx) {
  refund_ledger ledger(now, ctx.now);
  for (const auto& entry : now.refunds)
    if (entry.status == refund_status::pending && ctx.now >= check_due_at(entry)) ledger.update(entry);
  return std::move(ledger).finish();
}

std::optional<runtime::wake_up_at<command>> next_refund_check(const state& now) {
  std::optional<runtime::wake_up_at<command>> earliest;
  if (is_paid_by_wallet(now)) return earliest;  // the ledger reports by itself
  for (const auto& entry : now.refunds)
    if (entry.status == refund_status::pending && (!earliest || check_due_at(entry) < earliest->at))
      earliest = {check_due_at(entry), check_refunds{}};
  return earliest;
}

}  // namespace bv::commerce::payment
