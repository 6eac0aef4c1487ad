// A refund that a payment has booked is recorded by its order and paid out by the provider. The customer is notified
// when the provider has paid, or when staff have repaid a bank transfer.

#include "actors/shop/commerce/sagas/pay_out.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/encoding.hpp>

#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/rules/refunds/refunds.hpp"
#include "actors/shop/commerce/sagas/calls.hpp"

namespace bv::commerce_sagas {
namespace {

constexpr sagas::step_name paying_out{"give the money back"};
constexpr sagas::version untracked_version{1}, tracked_version{2};

call request_pay_out(const payout& input) {
  auto request = move_money(processor::operation::refund, {input.payment_id, {}, input.customer, input.means},
                            input.amount, input.refund_id);
  if (request.to != call::target::service) return request;
  processor::instruction instruction;
  const auto decoded = decode(request.body, instruction);
  BV_ASSERT(decoded.has_value(), "the provider receives instructions only");
  instruction.attempt = input.attempt;
  instruction.refund_id = input.provider_id;
  return processor::ask(instruction);
}

std::optional<call> report_pay_out(const payout& input, const story& run) {
  const auto outcome = refund_outcome_of(run, paying_out);
  // A rejected lookup says nothing about the refund.
  const bool rejected = outcome.status == processor::refund_status::failed && outcome.id.empty();
  if (rejected && !input.provider_id.empty()) return std::nullopt;
  return to<payment::contract>(input.payment_id,
                               payment::report_refund{input.refund_id, input.attempt, false, outcome.id, input.amount,
                                                      refund_status_of(outcome.status), outcome.failure});
}

/// The version is named because the payment has decided it: version 0.2.0 knows only the untracked one.
call pay_out_start(const runtime::logged_event& event, const std::string& key, sagas::version version,
                   const payout& input) {
  return to<sagas::run::contract>(
      sagas::saga_id("pay-out", to_hex(hash128(key))),
      sagas::run::start{"pay-out", version.number, encode(input), std::nullopt, event.trace, event.correlation});
}

std::vector<call> start_pay_out(const runtime::logged_event& event, const payment::refund_made& fact,
                                const payment::state& now) {
  const bool tracked = fact.status == payment::refund_status::owed;
  // The ledger reports a wallet's refund when it has sent the money, so the response to the request says nothing.
  const bool to_wallet = fact.status == payment::refund_status::pending && payment::is_paid_by_wallet(now);
  if (order::ends_payment(fact.refund_id) || !(tracked || to_wallet || fact.status == payment::refund_status::booked))
    return {};
  return {pay_out_start(event, now.id + "/" + fact.refund_id, tracked ? tracked_version : untracked_version,
                        {now.id, fact.refund_id, fact.amount, now.customer, now.means, 0, {}})};
}

std::vector<call> tell_order(const payment::refund_made& fact, const payment::state& now) {
  if (now.order_id.empty()) return {};
  if (fact.refund_id == order::refund_of_returned) return {};  // its saga ends the order
  const bool unpaid = fact.status == payment::refund_status::owed || fact.status == payment::refund_status::pending ||
                      now.transfer.has_value();  // staff have yet to transfer it
  return {to<order::contract>(now.order_id,
                              order::record_refund{fact.refund_id, fact.amount, fact.reason, fact.left, unpaid})};
}

std::vector<call> follow_refund(const runtime::logged_event& event, const payment::refund_updated& fact,
                                const payment::state& now) {
  using enum payment::refund_status;
  const auto& refund = fact.refund;
  if (refund.status == paid && fact.previous != paid && !now.order_id.empty())
    return {to<order::contract>(now.order_id, order::announce_refund{refund.id})};
  const bool is_check = refund.status == pending && fact.previous == pending && !refund.provider_id.empty();
  if (refund.status != owed && !is_check) return {};
  return {
      pay_out_start(event, std::to_string(event.version) + "//" + now.id, tracked_version,
                    {now.id, refund.id, refund.amount, now.customer, now.means, refund.attempt, refund.provider_id})};
}

/// A transfer that arrived after its order was cancelled has no refund whose status could change.
std::vector<call> announce_late_transfer(const runtime::logged_event& /*event*/, const payment::transfer_repaid& fact,
                                         const payment::state& now) {
  const bool is_last_repayment = now.transfer && now.transfer->to_repay_minor == 0 && now.updated_at == fact.at;
  if (!now.refunds.empty() || !is_last_repayment) return {};
  return {to<order::contract>(now.order_id, order::announce_refund{std::string(order::refund_of_late_transfer)})};
}

}  // namespace

processor::refund_outcome refund_outcome_of(const story& run, sagas::step_name step) {
  // The result of a tolerated rejection is its code.
  const auto response = run.answer(step).value_or(bytes());
  if (std::ranges::count(refund_rejections, response) > 0) return {processor::refund_status::failed, {}, response};
  const auto acknowledged = run.answer_as<processor::acknowledgement>(step);
  return acknowledged ? acknowledged->refund.value_or(processor::refund_outcome{}) : processor::refund_outcome{};
}

payment::refund_status refund_status_of(processor::refund_status reported) {
  if (reported == processor::refund_status::paid) return payment::refund_status::paid;
  return reported == processor::refund_status::pending ? payment::refund_status::pending
                                                       : payment::refund_status::failed;
}

// clang-format off
sagas::definition pay_out() {
  return sagas::saga<payout>("pay-out", untracked_version)
      .step(paying_out).point_of_no_return()
          .call(request_pay_out)
          .retry(processor::until_answered);
}

sagas::definition tracked_pay_out() {
  return tolerate_refund_rejections(sagas::saga<payout>("pay-out", tracked_version)
      .dormant()  // started only by its version number

      .step(paying_out).point_of_no_return()
          .call(request_pay_out))
          .retry(processor::until_answered)

      .step("record the outcome")
          .call(report_pay_out)
          .retry(processor::until_answered);
}
// clang-format on

std::vector<sagas::reaction> refund_reactions() {
  using sagas::when_with_state;
  // An order must record a refund before it announces it, and a chargeback before it is won back.
  return {when_with_state<payment::contract, payment::refund_made>("start-pay-out", start_pay_out)
              .ignore_rejection("saga_exists"),
          when_with_state<payment::contract, payment::refund_made>("tell-order", tell_order)
              .ignore_rejection("order_unknown")
              .in_entity_order(),
          when_with_state<payment::contract, payment::refund_updated>("follow-refund", follow_refund),
          when_with_state<payment::contract, payment::transfer_repaid>("announce-repayment", announce_late_transfer)};
}

}  // namespace bv::commerce_sagas
