// The refunds and disputes of a payment.
//
// A refund is booked first, as a debt to the customer: from then on the order, the credit note and the reports count
// it, and its amount cannot be refunded again. Its status says whether the provider has paid the debt. The sum of the
// refunds never exceeds the captured amount, but the provider can withdraw more in a dispute and can fail to pay a
// refund. Events carry that difference as `correction_minor`, so that a reconciliation compares real money.
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/shop/commerce/contracts/payment.hpp"

namespace bv::commerce::payment {

using decision = result<std::vector<event>>;

/// Begins the ID of a refund that somebody made at the provider.
inline constexpr std::string_view provider_refund_prefix = "provider~";

/// The events of one decision, and the state after them.
class refund_ledger {
 public:
  refund_ledger(state before, timestamp at) : state_(std::move(before)), at_(at) {}

  [[nodiscard]] const state& current() const { return state_; }

  /// Adds a refund. Error: `too_many_refunds`.
  result<void> book(const std::string& id, std::int64_t minor, const std::string& reason, refund_status initial);
  /// Replaces the refund with that ID.
  void update(refund changed);
  /// Starts the next attempt of one failed refund, or of all.
  void retry(const refund& failed);
  void retry_failed();
  void record(const dispute& changed);
  /// For a wallet payment: marks pending refunds as paid, as far as the reported transfers cover them.
  void pay_from_repayments();

  /// The events, each with the correction that holds after the last one.
  std::vector<event> finish() &&;

 private:
  state state_;
  timestamp at_;
  std::vector<event> events_;
};

/// The captured amount that no refund accounts for.
std::int64_t refundable_minor(const state& now);
/// What the provider withdrew in disputes and did not return.
std::int64_t disputed_loss_minor(const state& now);
/// The part of that loss which is booked as refunds.
std::int64_t booked_loss_minor(const state& now);
/// Tracking needs a provider that responds, and events that version 0.2.0 cannot read.
bool tracks_refunds(const state& now, const runtime::context& ctx);
/// Errors: `payment_unknown`, `payment_transition`.
result<void> require_captured(const state& now);

decision decide(const state& now, const command& asked, const runtime::context& about);
void evolve(state& now, const event& happened);

void apply(state& now, const refund_made& fact);
void apply(state& now, const refund_updated& fact);
void apply(state& now, const dispute_recorded& fact);

// requests.cpp
decision on(const state& now, const make_refund& request, const runtime::context& ctx);
decision on(const state& now, const retry_refund& request, const runtime::context& ctx);
decision on(const state& now, const settle_refund& request, const runtime::context& ctx);

// reports.cpp. The payment must be captured for refund_remainder().
decision refund_remainder(const state& now, const reverse& reversal, const runtime::context& ctx);
decision refund_remainder(const state& now, const reverse_unpaid& reversal, const runtime::context& ctx);
decision on(const state& now, const report_refund& report, const runtime::context& ctx);
decision on(const state& now, const check_refunds& timer, const runtime::context& ctx);
std::optional<runtime::wake_up_at<command>> next_refund_check(const state& now);

// wallet_repayments.cpp
bool is_paid_by_wallet(const state& now);
/// Whether a new refund stays pending until the ledger reports its transfer.
bool awaits_repayments(const state& now, const runtime::context& ctx);
decision on(const state& now, const repayment& sent, const runtime::context& ctx);
void apply(state& now, const repayment_recorded& fact);

// chargebacks.cpp
decision on(const state& now, const charge_back& lost, const runtime::context& ctx);
decision on(const state& now, const record_dispute& report, const runtime::context& ctx);
/// Counts failed refunds as received, as far as the losses of disputes exceed what is booked for them.
void offset_failed_refunds(refund_ledger& ledger);

}  // namespace bv::commerce::payment
