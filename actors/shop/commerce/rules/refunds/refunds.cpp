#include "actors/shop/commerce/rules/refunds/refunds.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <utility>

#include "actors/shared/processor/charge_back.hpp"

namespace bv::commerce::payment {
namespace {

constexpr std::size_t refunds_max = 100;

bool has_failed_refund(const state& now) {
  return std::ranges::count(now.refunds, refund_status::failed, &refund::status) > 0;
}

/// A payment is not refunded while the customer lacks a part of the money.
void set_refund_status(state& now, bool fully_booked, timestamp at) {
  now.status = fully_booked && !has_failed_refund(now) ? status::refunded : status::captured;
  now.updated_at = at;
}

std::int64_t provider_correction_minor(const state& now) {
  auto correction = disputed_loss_minor(now) - booked_loss_minor(now);
  for (const auto& entry : now.refunds)
    if (entry.status == refund_status::failed || entry.status == refund_status::paid_by_hand ||
        entry.status == refund_status::charged_back)
      correction -= entry.amount.minor;
  return correction;
}

}  // namespace

result<void> refund_ledger::book(const std::string& id, std::int64_t minor, const std::string& reason,
                                 refund_status initial) {
  if (state_.refunds.size() >= refunds_max)
    return rejected("too_many_refunds", "a payment is refunded in at most " + std::to_string(refunds_max) + " parts");
  const auto& currency = state_.amount->currency;
  const refund_made fact{id, {minor, currency}, {refundable_minor(state_) - minor, currency}, reason, at_, initial};
  apply(state_, fact);
  events_.emplace_back(fact);
  return {};
}

void refund_ledger::update(refund changed) {
  const auto previous = state_.refunds.find(changed.id)->status;
  changed.checked_at = at_;
  const refund_updated fact{std::move(changed), previous, 0, at_};
  apply(state_, fact);
  events_.emplace_back(fact);
}

void refund_ledger::retry(const refund& failed) {
  update({failed.id, failed.amount, failed.at, refund_status::owed, failed.attempt + 1, {}, {}, {}});
}

void refund_ledger::retry_failed() {
  for (const auto& entry : state_.refunds)
    if (entry.status == refund_status::failed) retry(entry);
}

void refund_ledger::record(const dispute& changed) {
  const dispute_recorded fact{changed, 0, at_};
  apply(state_, fact);
  events_.emplace_back(fact);
}

std::vector<event> refund_ledger::finish() && {
  const auto correction = provider_correction_minor(state_);
  for (auto& happened : events_) {
    if (auto* const fact = std::get_if<refund_updated>(&happened)) fact->correction_minor = correction;
    if (auto* const fact = std::get_if<dispute_recorded>(&happened)) fact->correction_minor = correction;
  }
  return std::move(events_);
}

std::int64_t refundable_minor(const state& now) {
  BV_ASSERT(now.amount.has_value(), "only a payment that was requested is captured");
  return now.amount->minor - (now.refunded && !mutated("refund-above-captured") ? now.refunded->minor : 0);
}

std::int64_t disputed_loss_minor(const state& now) {
  std::int64_t sum = 0;
  for (const auto& entry : now.disputes) sum += entry.lost_minor;
  // Version 0.2.0 recorded a lost dispute only as a refund.
  for (const auto& entry : now.refunds) {
    const auto is_its_dispute = [&](const dispute& known) {
      const auto first_id = common::charge_back_of(known.id);
      return entry.id == first_id || entry.id.starts_with(first_id + "~");
    };
    if (common::is_charge_back(entry.id) && std::ranges::none_of(now.disputes, is_its_dispute))
      sum += entry.amount.minor;
  }
  return sum;
}

std::int64_t booked_loss_minor(const state& now) {
  std::int64_t sum = 0;
  for (const auto& entry : now.refunds)
    if (common::is_charge_back(entry.id)) sum += entry.amount.minor;
  return sum;
}

bool tracks_refunds(const state& now, const runtime::context& ctx) {
  const auto method = now.means ? now.means->provider : provider::card;
  return (method == provider::card || method == provider::wallet) && !common::has_nodes_of_0_2(ctx);
}

result<void> require_captured(const state& now) {
  if (now.status == status::captured || now.status == status::refunded) return {};
  if (now.status == status::unrequested)
    return runtime::for_now(unknown("payment_unknown", "there is no such payment"));
  auto rejection = rejected("payment_transition",
                            "a payment that is " + std::string(to_string(now.status)) + " can't become refunded");
  return now.status < status::captured ? runtime::for_now(std::move(rejection)) : rejection;
}

void apply(state& now, const refund_made& fact) {
  now.refunds.put({fact.refund_id, fact.amount, fact.at, fact.status, 0, {}, {}, {}});
  now.refunded = common::money{(now.refunded ? now.refunded->minor : 0) + fact.amount.minor, fact.amount.currency};
  set_refund_status(now, fact.left.minor == 0, fact.at);
}

void apply(state& now, const refund_updated& fact) {
  now.refunds.put(fact.refund);
  set_refund_status(now, now.refunded == now.amount, fact.at);
}

void apply(state& now, const dispute_recorded& fact) {
  now.disputes.put(fact.dispute);
  now.updated_at = fact.at;
}

}  // namespace bv::commerce::payment
