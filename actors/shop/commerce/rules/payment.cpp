// One order's payment: what was asked of the processor and what it answered. The aggregate holds no money; it
// sees to it that none is taken twice, and that never more goes back than was taken.

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <chrono>
#include <initializer_list>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/rules/payments/charges.hpp"
#include "actors/shop/commerce/rules/payments/payment_methods.hpp"
#include "actors/shop/commerce/rules/payments/payment_waits.hpp"
#include "actors/shop/commerce/rules/refunds/refunds.hpp"
#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"

namespace bv::commerce::payment {
namespace {

using common::money;

constexpr std::uint32_t failed_attempts_max = 5;

result<void> reach(const state& now, status to, std::initializer_list<status> from) {
  if (std::ranges::find(from, now.status) != from.end()) return {};
  if (now.status == status::unrequested)
    return runtime::for_now(unknown("payment_unknown", "there is no such payment"));
  auto refusal = rejected("payment_transition", "a payment that is " + std::string(to_string(now.status)) +
                                                    " can't become " + std::string(to_string(to)));
  const bool on_its_way = now.status < std::ranges::max(from);  // statuses are in that order
  return on_its_way ? runtime::for_now(std::move(refusal)) : refusal;
}

/// An authorized payment does not expire: the provider may have captured it already.
bool unfinished(const state& now) { return now.status == status::requested; }

timestamp unfinished_until(const state& now) {
  return now.expires_at == timestamp{} ? now.requested_at + unpaid_max_of_old : now.expires_at;
}

/// The time counts, not when the timer gets round to it.
result<void> require_in_time(const state& now, timestamp at) {
  if (at < unfinished_until(now)) return {};
  return rejected("payment_timed_out", "the payment expired at " + to_rfc3339(unfinished_until(now)));
}

decision on(const state& now, const request& wish, const runtime::context& about) {
  const bool same = now.order_id == wish.order_id && now.customer == wish.customer && now.amount == wish.amount &&
                    now.means == wish.means;
  if (now.amount && same) return std::vector<event>{};
  if (now.amount) return rejected("payment_exists", "a payment with this id belongs to order " + now.order_id);
  if (now.status != status::unrequested)
    return rejected("payment_transition", "the payment was voided before it was requested");
  if (wish.amount.minor <= 0)
    return malformed("amount_not_positive", "the payment amount must be positive", "request.amount.minor");
  std::vector<event> events;
  events.reserve(2);  // for the event of a combined command
  events.emplace_back(requested{std::string(about.self.id()), wish.order_id, wish.customer, wish.amount, about.now,
                                unpaid_expiry(wish.means, about), wish.means});
  return events;
}

decision on(const state& now, const authorize& answer, const runtime::context& about) {
  if (now.authorization_code == answer.authorization_code &&
      (now.status == status::authorized || now.status == status::captured || now.status == status::refunded))
    return std::vector<event>{};
  BV_TRY(reach(now, status::authorized, {status::requested}));
  BV_TRY(require_in_time(now, about.now));
  return std::vector<event>{authorized{answer.authorization_code, about.now}};
}

decision on(const state& now, const decline& answer, const runtime::context& about) {
  if (now.status == status::declined) return std::vector<event>{};
  BV_TRY(reach(now, status::declined, {status::requested}));
  return std::vector<event>{declined{answer.reason, about.now, {}}};
}

decision on(const state& now, const record_failed_attempt& answer, const runtime::context& about) {
  BV_TRY(reach(now, status::requested, {status::requested}));
  const auto attempt = now.failed_attempts + 1;
  std::vector<event> events{attempt_failed{answer.reason, attempt, about.now}};
  if (attempt >= failed_attempts_max) events.push_back(declined{"processor_unavailable", about.now, {}});
  return events;
}

decision on(const state& now, const capture&, const runtime::context& about) {
  if (now.status == status::captured) return std::vector<event>{};
  BV_TRY(reach(now, status::captured, {status::authorized}));
  return std::vector<event>{captured{*now.amount, about.now}};
}

decision on(const state& now, const void_authorization& wish, const runtime::context& about) {
  switch (now.status) {
    case status::declined:
    case status::voided:
    case status::timed_out: return std::vector<event>{};
    default: break;
  }
  // One that was not asked for yet is voided too: a compensation may overtake what it undoes.
  BV_TRY(reach(now, status::voided, {status::unrequested, status::requested, status::authorized}));
  return std::vector<event>{voided{std::string(about.self.id()), wish.reason, about.now}};
}

/// It is a compensation, so it also succeeds if the payment has timed out or was authorized meanwhile.
decision on(const state& now, const decline_with_cause& answer, const runtime::context& about) {
  if (now.status != status::requested) return on(now, void_authorization{answer.reason}, about);
  return std::vector<event>{declined{answer.reason, about.now, answer.cause}};
}

decision on(const state& current, const request_and_authorize& cmd, const runtime::context& ctx) {
  BV_ASSIGN(auto events, on(current, cmd.request, ctx));
  if (events.empty()) return on(current, cmd.authorization, ctx);
  events.emplace_back(authorized{cmd.authorization.authorization_code, ctx.now});
  return events;
}

/// It is a compensation, so a payment that belongs to another order or is already voided is no error.
decision on(const state& current, const request_and_close& cmd, const runtime::context& ctx) {
  auto events = on(current, cmd.request, ctx);
  if (!events) return std::vector<event>{};
  auto next = current;
  for (const auto& evt : *events) evolve(next, evt);
  BV_ASSIGN(const auto closing, cmd.decline_cause.empty()
                                    ? on(next, void_authorization{cmd.reason}, ctx)
                                    : on(next, decline_with_cause{cmd.reason, cmd.decline_cause}, ctx));
  events->insert(events->end(), closing.begin(), closing.end());
  return events;
}

/// `Reversal`: `reverse` or `reverse_unpaid`.
template <class Reversal>
decision void_or_refund(const state& now, const Reversal& wish, const runtime::context& about) {
  if (now.status == status::captured || now.status == status::refunded) return refund_remainder(now, wish, about);
  return on(now, void_authorization{wish.reason}, about);
}
decision on(const state& now, const reverse& wish, const runtime::context& about) {
  return void_or_refund(now, wish, about);
}
decision on(const state& now, const reverse_unpaid& wish, const runtime::context& about) {
  return void_or_refund(now, wish, about);
}

decision on(const state& now, const expire&, const runtime::context& about) {
  if (!unfinished(now) || about.now < unfinished_until(now)) return std::vector<event>{};
  return std::vector<event>{timed_out{about.now}};
}

void move_to(state& now, status to, timestamp at) {
  now.status = to;
  now.updated_at = at;
}

void apply(state& now, const requested& fact) {
  now.id = fact.id;
  now.order_id = fact.order_id;
  now.customer = fact.customer;
  now.amount = fact.amount;
  now.requested_at = fact.at;
  now.expires_at = fact.expires_at;
  now.means = fact.means;
  move_to(now, status::requested, fact.at);
}
void apply(state& now, const authorized& fact) {
  now.authorization_code = fact.authorization_code;
  move_to(now, status::authorized, fact.at);
}
void apply(state& now, const declined& fact) {
  now.reason = fact.reason;
  now.decline_cause = fact.cause;
  move_to(now, status::declined, fact.at);
}
void apply(state& now, const attempt_failed& fact) {
  now.failed_attempts = fact.attempt;
  now.updated_at = fact.at;
}
void apply(state& now, const captured& fact) { move_to(now, status::captured, fact.at); }
void apply(state& now, const voided& fact) {
  now.id = fact.id;
  now.reason = fact.reason;
  move_to(now, status::voided, fact.at);
}
void apply(state& now, const charge_started& fact) { now.reference = fact.reference; }
void apply(state& now, const timed_out& fact) { move_to(now, status::timed_out, fact.at); }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  auto caller = about;
  if (was_guest(about, now.customer)) caller.principal = now.customer;
  return std::visit([&](const auto& one) { return on(now, one, caller); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
  refresh_waits(now);
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& now) {
  if (!unfinished(now)) return next_refund_check(now);
  return runtime::wake_up_at<command>{unfinished_until(now), expire{}};
}

}  // namespace bv::commerce::payment

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_payment() {
  return std::make_unique<runtime::typed_aggregate<payment::contract>>(runtime::brief_rules{});
}
