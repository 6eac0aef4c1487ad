// Checkout: the goods are held, the payment is authorized, the order is confirmed, the money is taken, and the goods
// are the customer's. Until the capture is requested, everything is undone if a step is rejected or the deadline
// passes. From then on nothing expires, and each call is repeated until it gets a response. Only the provider's
// rejection of the capture still undoes the order. See docs/adr/0029-waiting-payments.md.
//
// A card or wallet payment is requested by the command that records its authorization or its failure, before the order
// is confirmed or cancelled. Only a slow checkout requests it earlier. See docs/adr/0047-one-payment-command.md.
//
// An order that fraud scoring holds waits for its review after it is confirmed, when nothing expires any more, and before
// the capture. See docs/adr/0054-fraud-scoring.md.

#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shop/commerce/rules/orders/number.hpp"
#include "actors/shop/commerce/sagas/calls.hpp"

namespace bv::commerce_sagas {
namespace {

using namespace std::chrono_literals;

constexpr sagas::step_name authorization{"authorize payment"};

call place_order(const purchase& of) {
  return to<order::contract>(of.order_id, order::place{of.customer, of.lines, of.total, payment_of(of.order_id),
                                                       order::number_of(of.order_id), of.particulars});
}
call cancel_placed(const purchase& of, const story& so_far) {
  return to<order::contract>(of.order_id, order::cancel{reason_or(so_far.reason(), "checkout_failed")});
}

payment::request payment_request_for(const purchase& of) {
  return {of.order_id, of.customer, of.total, means_in(of.particulars)};
}
call request_payment(const purchase& of) {
  return to<payment::contract>(payment_of(of.order_id), payment_request_for(of));
}
call drop_payment(const purchase& of, const story& so_far) {
  const auto reason = reason_or(so_far.reason(), "checkout_failed");
  return reason == "payment_declined"
             ? to<payment::contract>(payment_of(of.order_id), payment::decline{reason})
             : to<payment::contract>(payment_of(of.order_id), payment::void_authorization{reason});
}

call reserve(const purchase& of, const commerce::line& line) {
  return to<inventory::contract>(line.sku, inventory::reserve{of.order_id, line.quantity, of.ordered_at});
}
call release(const purchase& of, const commerce::line& line) {
  const bool forgotten = mutated("release-forgotten") && line.sku != of.lines.begin()->sku;
  return to<inventory::contract>(line.sku, inventory::release{forgotten ? "nobody" : of.order_id});
}

call take_share(const purchase& of, const share& wanted) {
  const promotion::redeem use{of.order_id, of.customer,
                              of.particulars ? of.particulars->parties.email_fingerprint : ""};
  return wanted.sale.empty() ? to<promotion::contract>(wanted.promotion, use)
                             : to<sale::contract>(wanted.sale, sale::buy{of.order_id, of.customer, wanted.quantity});
}
call return_share(const purchase& of, const share& taken) {
  return give_back(mutated("share-not-given-back") ? "nobody" : of.order_id, taken);
}

charge charge_for(const purchase& of) {
  return {payment_of(of.order_id),
          of.order_id,
          of.customer,
          means_in(of.particulars),
          of.waits ? of.waits->pay_by : timestamp{},
          risk::is_held(of.screening) ? timestamp{} : of.authorize_by};
}

call reopen_cart(const purchase& of) {
  return to<cart::contract>(of.customer, cart::reopen_after_checkout{of.order_id});
}

call authorize(const purchase& of) {
  // Version 1 cannot wait. It gets such an order only in the moment in which the cluster's feature level rises.
  if (of.waits)
    return sagas::failed_call({error_kind::conflict, "cluster_upgrading", "the payment method is not available yet"});
  return move_money(processor::operation::authorize, charge_for(of), of.total);
}
call reverse(const purchase& of) { return move_money(processor::operation::reverse, charge_for(of), of.total); }

payment::authorize authorization_in(const story& so_far) {
  const auto approval = so_far.answer_as<processor::acknowledgement>(authorization);
  return {approval ? approval->authorization_code : "wallet"};
}
call record_authorization(const purchase& of, const story& so_far) {
  return to<payment::contract>(payment_of(of.order_id), authorization_in(so_far));
}
call confirm_order(const purchase& of) { return to<order::contract>(of.order_id, order::confirm{}); }

call capture(const purchase& of) { return move_money(processor::operation::capture, charge_for(of), of.total); }

call record_capture(const purchase& of) { return to<payment::contract>(payment_of(of.order_id), payment::capture{}); }
call mark_paid(const purchase& of) { return to<order::contract>(of.order_id, order::mark_paid{}); }
call commit(const purchase& of, const commerce::line& line) {
  return to<inventory::contract>(line.sku, inventory::commit{of.order_id});
}
call complete_cart(const purchase& of) { return to<cart::contract>(of.customer, cart::complete_checkout{of.order_id}); }

// --- Version 2 ---

/// A checkout whose customer is not involved waits this long for a busy provider, unless the config says otherwise.
constexpr duration authorized_within = 15min;
/// A checkout that has no authorization by then makes its payment visible as `requested`.
constexpr duration payment_visible_within = 1s;

std::optional<timestamp> end_of_wait(const purchase& of) {
  auto paid_by = of.waits ? std::optional(of.waits->pay_by + processor::page_grace) : std::nullopt;
  if (!paid_by && of.authorize_by != timestamp{}) paid_by = of.authorize_by;
  if (!risk::is_held(of.screening)) return paid_by;
  return paid_by.value_or(of.ordered_at + authorized_within) + risk::review_allowance(of.screening.value());
}

/// An order that costs nothing has no payment.
template <call (*Make)(const purchase&)>
std::optional<call> unless_free(const purchase& of) {
  return of.total.minor == 0 ? std::nullopt : std::optional(Make(of));
}

/// The customer reads such a payment while it waits, so it must exist from the start.
std::optional<call> request_waiting_payment(const purchase& of) {
  return of.waits ? unless_free<request_payment>(of) : std::nullopt;
}

std::optional<call> request_delayed_payment(const purchase& of, const story& so_far) {
  return of.waits || so_far.result_of(authorization) ? std::nullopt : unless_free<request_payment>(of);
}

/// A client that sees a confirmed or cancelled order must find its payment.
call before_order_changes(call to_payment) {
  to_payment.blocks_later_calls = !mutated("order-confirmed-before-payment");
  return to_payment;
}

std::string failure_reason(const purchase& of, const story& so_far) {
  const auto reason = so_far.reason();
  if (reason == "order_request_pending") return "cancelled_by_customer";  // the cancellation preceded `confirm`
  return of.waits && reason == "saga_deadline" ? "payment_abandoned" : reason_or(reason, "checkout_failed");
}

call cancel_unpaid_order(const purchase& of, const story& so_far) {
  return to<order::contract>(of.order_id, order::cancel{failure_reason(of, so_far)});
}

/// The customer can read it, so it omits the "saga ID ended STATUS: " that precedes the message of a child saga.
std::string provider_explanation(const purchase& of, const story& so_far) {
  auto message = so_far.fault_message();
  if (!of.waits || !message.starts_with("saga ")) return message;
  constexpr std::string_view separator = ": ";
  const auto found = message.find(separator, message.find(" ended "));
  return found == std::string::npos ? std::string() : message.substr(found + separator.size());
}

std::optional<call> close_payment(const purchase& of, const story& so_far) {
  if (of.total.minor == 0 || (!of.waits && mutated("failed-payment-unrecorded"))) return std::nullopt;
  const auto reason = failure_reason(of, so_far);
  const auto cause = reason == "payment_declined" ? reason_or(provider_explanation(of, so_far), reason) : "";
  return before_order_changes(to<payment::contract>(
      payment_of(of.order_id), payment::request_and_close{payment_request_for(of), reason, cause}));
}

call hold_line(const purchase& of, const commerce::line& line) {
  return to<inventory::contract>(line.sku, inventory::hold{of.order_id, line.quantity, of.ordered_at});
}

std::optional<call> obtain_authorization(const purchase& of) {
  if (risk::is_declined(of.screening)) return risk::decline_payment();
  if (!of.waits) return unless_free<authorize>(of);
  return sagas::to_saga(std::string(of.waits->account ? transfer_saga : processor::order_page_saga), of.order_id, of);
}

/// A rejected authorization holds nothing, but a child saga that failed may have left its page open.
std::optional<call> release_money(const purchase& of, const story& so_far) {
  const bool needed = so_far.may_have_begun(authorization) && (of.waits || !so_far.was_rejected(authorization));
  if (!needed || risk::is_declined(of.screening) || !has_provider(charge_for(of), of.total)) return std::nullopt;
  return reverse(of);
}

/// A child saga has recorded its authorization itself.
std::optional<call> record_immediate_authorization(const purchase& of, const story& so_far) {
  if (of.waits || of.total.minor == 0) return std::nullopt;
  return before_order_changes(to<payment::contract>(
      payment_of(of.order_id), payment::request_and_authorize{payment_request_for(of), authorization_in(so_far)}));
}

/// Staff are not asked about an order that has been cancelled.
call confirm_before_review(const purchase& of) {
  auto confirmation = confirm_order(of);
  confirmation.blocks_later_calls = risk::is_held(of.screening);
  return confirmation;
}

/// A review takes hours, and the customer may want to shop meanwhile.
std::optional<call> empty_cart_if_held(const purchase& of) {
  return risk::is_held(of.screening) ? std::optional(complete_cart(of)) : std::nullopt;
}

std::optional<call> await_fraud_review(const purchase& of) { return risk::await_review(of.screening); }

std::optional<call> capture_at_provider(const purchase& of) {
  return has_provider(charge_for(of), of.total) ? std::optional(capture(of)) : std::nullopt;
}

}  // namespace

// clang-format off
sagas::definition checkout() {
  return sagas::saga<purchase>("checkout", sagas::version{2})
      .from_feature_level(runtime::level_after_0_2)
      .deadline(authorized_within).deadline_from(end_of_wait)
      .when_slow(payment_visible_within, request_delayed_payment)
      .journal_at_checkpoints()

      // The money is released here, and last, so that a provider's outage keeps neither the cart nor the goods locked.
      .step("reserve stock")
          .call(request_waiting_payment).compensate(close_payment)
          .when_undone(reopen_cart)
          .call(place_order).compensate(cancel_unpaid_order)
          .for_each(&purchase::lines, hold_line).compensate(release)
          .for_each(&purchase::shares, take_share).compensate(return_share)
          .when_undone(release_money)
          .retry_undo(processor::until_answered)

      .step(authorization)
          .call(obtain_authorization)
          .retry(processor::authorization_retry).wait_out_overload()
          .retry_undo(processor::until_answered)

      .step("confirm order")
          .call(record_immediate_authorization)
          .call(confirm_before_review)
          .call(empty_cart_if_held)
          .call(await_fraud_review)
          .retry(processor::until_answered).retry_undo(processor::until_answered)

      .step("capture payment").point_of_no_return().compensate_if_rejected()
          .call(capture_at_provider)
          .retry(processor::until_answered)

      // A cancellation in between is handled by the cancel saga, which waits for this one to end.
      .step("fulfil")
          .call(unless_free<record_capture>)
          .call(mark_paid).ignore_rejection("order_request_pending")
          .for_each(&purchase::lines, commit)
          .call(complete_cart)
          .retry(processor::until_answered);
}
// clang-format on

// A processor that never answers is given up at the saga's
// deadline, not before: attempts of 5 s each would take longer.
constexpr std::uint32_t attempts_beyond_the_deadline = 8;

// clang-format off
sagas::definition checkout_v1() {
  return sagas::saga<purchase>("checkout", sagas::version{1})
      .deadline(30s)
      .journal_at_checkpoints()

      .step("reserve stock")
          .when_undone(reopen_cart)
          .call(place_order).or_else_undo(cancel_placed)
          .call(request_payment).or_else_undo(drop_payment)
          .for_each(&purchase::lines, reserve).or_else_undo(release)
          .for_each(&purchase::shares, take_share).or_else_undo(return_share)

      .step(authorization)
          .call(authorize).or_else_undo(reverse)
          .retry(sagas::exponential_with_jitter(200ms, attempts_beyond_the_deadline, 3s)).answer_within(5s)
          .retry_undo(processor::until_answered)

      .step("confirm order")
          .call(record_authorization)
          .call(confirm_order)

      .step("capture payment").point_of_no_return()
          .call(capture)
          .retry(sagas::default_undo_retry)

      // A cancellation in between is handled by the cancel saga, which waits for this one to end.
      .step("fulfil")
          .call(record_capture)
          .call(mark_paid).even_if("order_request_pending")
          .for_each(&purchase::lines, commit)
          .call(complete_cart)
          .retry(sagas::default_undo_retry);
}
// clang-format on

}  // namespace bv::commerce_sagas
