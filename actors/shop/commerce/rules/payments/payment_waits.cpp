// No provider moves the money of a bank transfer, so staff record both directions. What they have to repay is derived
// from the status and the refunds. A transfer that arrives after the cancellation therefore needs no special case.

#include "actors/shop/commerce/rules/payments/payment_waits.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/money.hpp>

#include "actors/shared/processor/charge_back.hpp"
#include "actors/shop/commerce/rules/refunds/refunds.hpp"

namespace bv::commerce::payment {
namespace {

result<void> require_transfer_and_staff(const state& current, const runtime::context& ctx) {
  if (!current.amount) return runtime::for_now(unknown("payment_unknown", "there is no such payment"));
  if (!current.transfer) return runtime::for_now(rejected("not_a_transfer", "the payment expects no bank transfer"));
  if (!ctx.principal.empty() && ctx.principal == current.customer)
    return forbidden("transfer_yours", "another member of staff must record the bank transfers of your own order");
  return {};
}

/// Marks each refund as paid once the repayments cover it, which notifies the customer.
std::vector<event> mark_repaid_refunds(const state& current, std::int64_t repaid_minor, timestamp at) {
  auto unassigned_minor = repaid_minor;
  for (const auto& entry : current.refunds)
    if (entry.status == refund_status::paid) unassigned_minor -= entry.amount.minor;
  refund_ledger ledger(current, at);
  for (auto entry : current.refunds) {
    const bool is_owed = entry.status == refund_status::booked && !common::is_charge_back(entry.id);
    if (!is_owed || entry.amount.minor > unassigned_minor) continue;
    unassigned_minor -= entry.amount.minor;
    entry.status = refund_status::paid;
    ledger.update(std::move(entry));
  }
  return std::move(ledger).finish();
}

}  // namespace

result<std::vector<event>> on(const state& current, const await_customer& cmd, const runtime::context& ctx) {
  if (current.pay_by != timestamp{}) return std::vector<event>{};
  if (current.status == status::unrequested)
    return runtime::for_now(unknown("payment_unknown", "there is no such payment"));
  if (current.status != status::requested)
    return rejected("payment_transition",
                    "a payment that is " + std::string(to_string(current.status)) + " cannot wait for the customer");
  return std::vector<event>{
      customer_awaited{cmd.pay_by, cmd.redirect_url, cmd.account, cmd.reference, ctx.now, cmd.contact}};
}

result<std::vector<event>> on(const state& current, const receive_transfer& cmd, const runtime::context& ctx) {
  BV_TRY(require_transfer_and_staff(current, ctx));
  if (cmd.amount != *current.amount)
    return rejected("transfer_amount_differs",
                    "the order costs " + to_text(*current.amount) + ", not " + to_text(cmd.amount) +
                        "; settle the difference with the customer, then record the order's total",
                    "receiveTransfer.amount");
  if (current.transfer->received_at != timestamp{}) return std::vector<event>{};
  return std::vector<event>{transfer_received{cmd.amount, std::string(ctx.principal), ctx.now}};
}

result<std::vector<event>> on(const state& current, const repay_transfer& cmd, const runtime::context& ctx) {
  BV_TRY(require_transfer_and_staff(current, ctx));
  const common::money due{current.transfer->to_repay_minor, current.amount->currency};
  if (cmd.amount.currency != due.currency || cmd.amount.minor <= 0 || cmd.amount.minor > due.minor)
    return rejected("transfer_amount_differs",
                    to_text(due) + " is to be repaid, so " + to_text(cmd.amount) + " cannot be recorded",
                    "repayTransfer.amount");
  auto events = mark_repaid_refunds(current, current.transfer->repaid_minor + cmd.amount.minor, ctx.now);
  events.insert(events.begin(), transfer_repaid{cmd.amount, std::string(ctx.principal), ctx.now});
  return events;
}

result<std::vector<event>> on(const state& /*current*/, const skip_provider& /*cmd*/, const runtime::context& /*ctx*/) {
  return std::vector<event>{};
}

void apply(state& current, const customer_awaited& evt) {
  current.pay_by = evt.pay_by;
  current.redirect_url = evt.redirect_url;
  if (evt.account) current.transfer = transfer{*evt.account, evt.reference};
  current.updated_at = evt.at;
}

void apply(state& current, const transfer_received& evt) {
  current.updated_at = current.transfer->received_at = evt.at;
}

void apply(state& current, const transfer_repaid& evt) {
  current.transfer->repaid_minor += evt.amount.minor;
  current.updated_at = evt.at;
}

void refresh_waits(state& current) {
  if (current.status != status::requested) current.redirect_url.clear();
  if (!current.transfer || current.transfer->received_at == timestamp{}) return;
  const auto owed =
      transfer_owed_back(current.status, current.amount->minor, current.refunded ? current.refunded->minor : 0);
  current.transfer->to_repay_minor = std::max<std::int64_t>(0, owed - current.transfer->repaid_minor);
}

std::int64_t transfer_owed_back(status now, std::int64_t amount_minor, std::int64_t refunded_minor) {
  const bool order_failed = now == status::declined || now == status::voided || now == status::timed_out;
  return order_failed ? amount_minor : refunded_minor;
}

}  // namespace bv::commerce::payment
