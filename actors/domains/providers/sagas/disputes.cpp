// While a dispute is open its order stands still; one that is lost becomes a refund on the payment.

#include "actors/domains/commerce/contracts/order.hpp"
#include "actors/domains/commerce/contracts/payment.hpp"
#include "actors/domains/providers/contracts/errands.hpp"
#include "actors/domains/providers/sagas/sagas.hpp"
#include "protocols/schema/sagas/dispute.hpp"
#include "sagas/engine/dsl.hpp"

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

call start_opening(const dispute::opened& fact) { return opening_of({fact.id, fact.order_id, fact.payment_id}); }
call start_closing(const dispute::closed& fact, const dispute::state& now) {
  const auto lost = fact.outcome == dispute::outcome::lost ? std::optional(fact.amount) : std::nullopt;
  return sagas::to_saga("close-dispute", now.id, disputed_order{now.id, now.order_id, now.payment_id, lost});
}

}  // namespace

// One line a thing that happens.
// clang-format off
std::vector<sagas::definition> dispute_sagas() {
  return {
      sagas::saga<disputed_order>("open-dispute", sagas::version{1})
          .step("hold the order").point_of_no_return()
              .call(hold_order)
              .retry(sagas::default_undo_retry),

      sagas::saga<disputed_order>("close-dispute", sagas::version{1})
          .step("wait for the opening").point_of_no_return()
              .call(opening_of)
              .retry(sagas::default_undo_retry)
          .step("book the loss")
              .call(charge_back)
              .retry(sagas::default_undo_retry)
          .step("let the order go on")
              .call(free_order)
              .retry(sagas::default_undo_retry),
  };
}
// clang-format on

std::vector<sagas::reaction> dispute_reactions() {
  return {sagas::when<dispute::contract, dispute::opened>("open-dispute", start_opening),
          sagas::when_with_state<dispute::contract, dispute::closed>("close-dispute", start_closing)};
}

}  // namespace bv::providers
