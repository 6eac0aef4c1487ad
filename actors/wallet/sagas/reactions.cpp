#include <bitvelocity/toolkit/encoding.hpp>

#include "actors/wallet/sagas/calls.hpp"
#include "base/schema/sagas/saga.hpp"

namespace bv::payments_sagas {
namespace {

namespace run = sagas::run;

call start_payment(const intent::asked& fact) {
  const auto* definition = fact.purpose == intent::purpose::top_up ? "top-up"
                           : fact.needs_approval                   ? "pay-when-approved"
                                                                   : "pay";
  return sagas::to_saga(
      definition, fact.id,
      movement{fact.id, fact.from, fact.to, fact.amount, fact.memo, fact.barcode, fact.pay_by, fact.screening});
}

call say_approved(const intent::approved&, const intent::state& now) {
  return to<run::contract>(sagas::saga_id("pay-when-approved", now.id),
                           run::receive{std::string(approved_signal), now.approved_by});
}
call say_declined(const intent::declined& fact, const intent::state& now) {
  return to<run::contract>(sagas::saga_id("pay-when-approved", now.id), run::cancel{fact.reason});
}

/// The processor of this program confirms at once. A real one calls
/// POST /api/sagas/top-up-<id>/signals/confirmed, as an operator.
call confirm_top_up(const intent::collecting& fact, const intent::state& now) {
  return to<run::contract>(sagas::saga_id("top-up", now.id),
                           run::receive{std::string(confirmed_signal), fact.reference});
}

call start_refund(const intent::refund_asked& fact, const intent::state& now) {
  return sagas::to_saga("refund-payment", now.id + "~" + fact.refund.id,
                        giving_back{now.id, fact.refund.id, fact.from, fact.to, {fact.refund.minor, fact.currency}});
}

std::vector<call> start_withdrawal(const intent::withdrawal_recorded& fact, const intent::state& now) {
  if (fact.reclaimed.minor == 0) return {};
  movement input{fact.transfer_id, now.to, now.from, fact.reclaimed,
                 fact.withdrawal.is_dispute ? "chargeback" : "top-up-refunded"};
  if (fact.reclaimed.minor < 0)
    input = {fact.transfer_id, now.from, now.to, {-fact.reclaimed.minor, fact.reclaimed.currency}, "top-up-restored"};
  return {sagas::to_saga(std::string(withdrawal_saga), to_hex(hash128(fact.transfer_id)), input)};
}

/// Two merchants may call a settlement alike.
call start_settlement(const account::settlement_began& fact, const account::state& now) {
  const settlement input{fact.settlement_id, now.id,      fact.fee.currency, fact.fee.minor,
                         fact.payout.minor,  fact.fee_to, fact.payout_to};
  auto start = sagas::to_saga("settle-merchant", fact.settlement_id, input);
  start.otherwise = std::make_shared<const call>(
      sagas::to_saga("settle-merchant", fact.settlement_id + "@" + now.id + "@" + std::to_string(fact.at.ns), input));
  return start;
}

}  // namespace

std::vector<sagas::reaction> reactions() {
  using sagas::when;
  using sagas::when_with_state;
  return {
      when<intent::contract, intent::asked>("start-payment", start_payment),
      // The saga may have timed out, or moved on, while the response was in flight.
      when_with_state<intent::contract, intent::approved>("say-approved", say_approved)
          .in_entity_order()
          .ignore_rejection("saga_over"),
      when_with_state<intent::contract, intent::declined>("say-declined", say_declined)
          .in_entity_order()
          .ignore_rejection("saga_over")
          .ignore_rejection("saga_parked")
          .ignore_rejection("saga_past_point_of_no_return"),
      when_with_state<intent::contract, intent::collecting>("confirm-top-up", confirm_top_up)
          .ignore_rejection("saga_over"),
      when_with_state<intent::contract, intent::refund_asked>("start-refund-payment", start_refund),
      when_with_state<intent::contract, intent::withdrawal_recorded>("start-withdrawal", start_withdrawal),
      when_with_state<account::contract, account::settlement_began>("start-settlement", start_settlement),
  };
}

std::vector<sagas::definition> definitions() {
  return {pay(), pay_when_approved(), top_up(), top_up_v1(), book_withdrawal(), refund_payment(), settle_merchant()};
}

}  // namespace bv::payments_sagas
