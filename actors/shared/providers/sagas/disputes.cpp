// While a chargeback is open, its order is neither shipped nor refunded. A loss is booked on the payment.
// The chargeback of a top-up debits the wallet when it opens, as the provider debits the shop.
//
// Each event of a dispute starts one saga, which waits for that of the previous event. `open-dispute` and
// `close-dispute` handle the events without a number, which version 0.2.0 can process too.

#include <bitvelocity/saga.hpp>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/processor/contracts/dispute.hpp"
#include "actors/shared/providers/contracts/errands.hpp"
#include "actors/shared/providers/rules/dispute_revision.hpp"
#include "actors/shared/providers/sagas/sagas.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/wallet/contracts/intent.hpp"

namespace bv::providers {
namespace {

using sagas::call;
using sagas::to;
namespace dispute = processor::dispute;

call hold_order(const disputed_order& of) {
  return to<commerce::order::contract>(of.order_id, commerce::order::note_dispute{of.dispute_id, true});
}
call free_order(const disputed_order& of) {
  return to<commerce::order::contract>(of.order_id, commerce::order::note_dispute{of.dispute_id, false});
}

/// Starts it, or joins it: the reactions to a dispute's two events come in any order.
call opening_of(const disputed_order& of) {
  return sagas::to_saga("open-dispute", of.dispute_id, disputed_order{of.dispute_id, of.order_id, of.payment_id});
}

std::optional<call> charge_back(const disputed_order& of) {
  if (!of.lost) return std::nullopt;
  return to<commerce::payment::contract>(of.payment_id, commerce::payment::charge_back{of.dispute_id, *of.lost});
}

constexpr std::string_view book_dispute = "providers.book-dispute";

std::string change_id(const std::string& dispute_id, std::uint64_t number) {
  return dispute_id + "~" + std::to_string(number);
}

call await_previous_change(const dispute_change& change) {
  return sagas::to_end_of(std::string(book_dispute), change_id(change.dispute_id, change.number - 1));
}
call await_unnumbered_opening(const dispute_change& change) {
  return sagas::to_end_of("open-dispute", change.dispute_id);
}
call await_unnumbered_closing(const dispute_change& change) {
  return sagas::to_end_of("close-dispute", change.dispute_id);
}

call record_on_payment(const dispute_change& change) {
  if (change.top_up) {
    const auto withheld_minor = change.chargeback_open ? change.disputed_minor : change.lost_minor;
    return to<payments::intent::contract>(
        change.payment_id,
        payments::intent::record_withdrawal{{change.dispute_id, withheld_minor, true, change.chargeback_open}});
  }
  return to<commerce::payment::contract>(
      change.payment_id,
      commerce::payment::record_dispute{{change.dispute_id, change.chargeback_open, change.lost_minor}});
}
std::optional<call> record_on_order(const dispute_change& change) {
  if (change.order_id.empty()) return std::nullopt;
  return to<commerce::order::contract>(change.order_id,
                                       commerce::order::note_dispute{change.dispute_id, change.chargeback_open});
}

call start_booking(const dispute::revised& fact, const dispute::state& now) {
  const bool chargeback_open = fact.status == dispute::status::open && !fact.inquiry;
  return sagas::to_saga(std::string(book_dispute), change_id(now.id, fact.number),
                        dispute_change{now.id, now.order_id, now.payment_id, fact.number, chargeback_open,
                                       fact.lost_minor, !now.wallet.empty(), fact.amount.minor});
}
call start_opening(const dispute::opened& fact, const dispute::state& now) {
  if (fact.number > 0) return start_booking(as_revision(fact), now);
  return opening_of({fact.id, fact.order_id, fact.payment_id});
}
call start_closing(const dispute::closed& fact, const dispute::state& now) {
  if (fact.number > 0) return start_booking(as_revision(fact), now);
  const auto lost = fact.outcome == dispute::outcome::lost ? std::optional(fact.amount) : std::nullopt;
  return sagas::to_saga("close-dispute", now.id, disputed_order{now.id, now.order_id, now.payment_id, lost});
}

}  // namespace

// One line a thing that happens.
// clang-format off
std::vector<sagas::definition> dispute_sagas() {
  return {
      sagas::saga<dispute_change>(std::string(book_dispute), sagas::version{1})
          .step("wait for earlier changes").point_of_no_return()
              .call(await_previous_change)
              .call(await_unnumbered_opening)
              .call(await_unnumbered_closing)
              .retry(processor::until_answered)
          .step("update the payment")
              .call(record_on_payment)
              .retry(processor::until_answered)
          .step("update the order")
              .call(record_on_order)
              .retry(processor::until_answered),

      sagas::saga<disputed_order>("open-dispute", sagas::version{1})
          .step("hold the order").point_of_no_return()
              .call(hold_order)
              .retry(processor::until_answered),

      sagas::saga<disputed_order>("close-dispute", sagas::version{1})
          .step("wait for the opening").point_of_no_return()
              .call(opening_of)
              .retry(processor::until_answered)
          .step("book the loss")
              .call(charge_back)
              .retry(processor::until_answered)
          .step("let the order go on")
              .call(free_order)
              .retry(processor::until_answered),
  };
}
// clang-format on

std::vector<sagas::reaction> dispute_reactions() {
  return {
      sagas::when_with_state<dispute::contract, dispute::opened>("open-dispute", start_opening),
      sagas::when_with_state<dispute::contract, dispute::closed>("close-dispute", start_closing),
      sagas::when_with_state<dispute::contract, dispute::revised>("revise-dispute", start_booking).in_entity_order()};
}

}  // namespace bv::providers
