// Money that leaves a merchant: back to a customer, or to the merchant's bank.

#include "actors/wallet/sagas/calls.hpp"

namespace bv::payments_sagas {
namespace {

using namespace std::chrono_literals;

/// Held first: whether a command that was not answered has happened
/// nobody knows, and what is held can be let go of either way.
std::string refund_hold(const giving_back& of) { return of.intent_id + "~" + of.refund_id; }
call hold_back(const giving_back& of) {
  return to<account::contract>(of.from, account::put_on_hold{refund_hold(of), of.to, of.amount, held_for_s});
}
call keep(const giving_back& of) { return to<account::contract>(of.from, account::release{refund_hold(of)}); }
call give_back(const giving_back& of) {
  return to<account::contract>(of.from, account::post{refund_hold(of), std::nullopt, "refund"});
}
call record_refund(const giving_back& of) {
  return to<intent::contract>(of.intent_id, intent::end_refund{of.refund_id, {}});
}
call refuse_refund(const giving_back& of, const story& so_far) {
  return to<intent::contract>(of.intent_id, intent::end_refund{of.refund_id, reason_of(so_far)});
}

call open_fees(const settlement& of) {
  return open_for_platform(account::kind::fees, of.fee_to.empty() ? payments::fees_account(of.currency) : of.fee_to,
                           of.currency);
}
call open_bank(const settlement& of) {
  return open_for_platform(account::kind::outside,
                           of.payout_to.empty() ? payments::outside_account(of.currency) : of.payout_to, of.currency);
}
std::optional<call> post_fee(const settlement& of) {
  if (of.fee_minor == 0) return std::nullopt;
  return to<account::contract>(
      of.account, account::post{payments::fee_hold(of.settlement_id), std::nullopt, "fee of " + of.settlement_id});
}
std::optional<call> post_payout(const settlement& of) {
  if (of.payout_minor == 0) return std::nullopt;
  return to<account::contract>(of.account, account::post{payments::payout_hold(of.settlement_id), std::nullopt,
                                                         "settlement " + of.settlement_id});
}
call keep_fee(const settlement& of) {
  return to<account::contract>(of.account, account::release{payments::fee_hold(of.settlement_id)});
}
call keep_payout(const settlement& of) {
  return to<account::contract>(of.account, account::release{payments::payout_hold(of.settlement_id)});
}

}  // namespace

// One line a thing that happens.
// clang-format off
sagas::definition refund_payment() {
  return sagas::saga<giving_back>("refund-payment", sagas::version{1})
      .deadline(waits_at_most)

      .step("hold the money")
          .when_undone(refuse_refund)
          .call(hold_back).or_else_undo(keep)
          .retry(until_its_turn).retry_undo(processor::until_answered)

      .step("give it back").point_of_no_return().compensate_if_rejected()
          .call(give_back)
          .retry(processor::until_answered)

      .step("record it")
          .call(record_refund)
          .retry(processor::until_answered);
}

sagas::definition settle_merchant() {
  return sagas::saga<settlement>("settle-merchant", sagas::version{1})
      .deadline(10min)

      .step("open the accounts")
          .when_undone(keep_fee)
          .when_undone(keep_payout)
          .call(open_fees)
          .call(open_bank)
          .retry_undo(processor::until_answered)

      .step("send fee and payout").point_of_no_return().compensate_if_rejected()
          .call(post_fee)
          .call(post_payout)
          .retry(processor::until_answered);
}
// clang-format on

}  // namespace bv::payments_sagas
