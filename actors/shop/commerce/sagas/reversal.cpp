// Orders that come to nothing after all, and money and goods that go back. Before the parcel leaves, a customer
// cancels; the merchant's refunds are made on the payment, as those of a clerk, and each refund there is paid
// out and told to the order. The checkout comes to its end first, so that two sagas never pull at one order.

#include <bitvelocity/mutation.hpp>

#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/sagas/calls.hpp"
#include "actors/shop/commerce/sagas/pay_out.hpp"

namespace bv::commerce_sagas {
namespace {

using namespace std::chrono_literals;

constexpr sagas::step_name first_step{"end the checkout"}, reversing{"give the money back"};

// The customer's reason may be ciphertext, which is longer than the text and unreadable if it is truncated.
std::string why_cancelled(const reversal& of) { return of.reason.empty() ? "cancelled_by_customer" : of.reason; }
std::string why_returned(const reversal& of) { return of.reason.empty() ? "returned" : of.reason; }

call stop_checkout(const reversal& of) {
  const bool fits_saga_reason = reason_or(of.reason, "") == of.reason;
  return sagas::to_cancel("checkout", of.order_id, fits_saga_reason ? why_cancelled(of) : "cancelled");
}
call await_checkout(const reversal& of) { return sagas::to_end_of("checkout", of.order_id); }

call decline_request(const reversal& of, const story& so_far) {
  return to<order::contract>(of.order_id, order::decline_request{reason_or(so_far.reason(), "not_possible")});
}

call give_money_back(const reversal& of) {
  return move_money(processor::operation::reverse, {of.payment_id, of.order_id, of.customer, of.means}, of.total);
}

/// The order is cancelled even if the provider has not paid. The payment then keeps the debt.
call record_cancelled_refund(const reversal& of, const story& so_far) {
  const std::string id(order::refund_of_cancelled);
  const auto outcome = refund_outcome_of(so_far, reversing);
  if (outcome.status == processor::refund_status::paid)
    return to<payment::contract>(of.payment_id, payment::reverse{id, why_cancelled(of)});
  return to<payment::contract>(
      of.payment_id,
      payment::reverse_unpaid{id, why_cancelled(of), outcome.id, refund_status_of(outcome.status), outcome.failure});
}
call record_returned_refund(const reversal& of) {
  return to<payment::contract>(of.payment_id,
                               payment::reverse{std::string(order::refund_of_returned), why_returned(of)});
}

/// What the checkout sold comes back to the shelf; what it only held, it has freed itself.
std::optional<call> restock(const reversal& of, const commerce::line& line, const story& so_far) {
  const bool sold = so_far.answer(first_step) == "completed" || mutated("compensation-runs-twice");
  if (!sold) return std::nullopt;
  return to<inventory::contract>(line.sku, inventory::restock{of.order_id, line.quantity, of.placed_at});
}

call free_share(const reversal& of, const share& taken) { return give_back(of.order_id, taken); }

call cancel_it(const reversal& of) { return to<order::contract>(of.order_id, order::cancel{why_cancelled(of)}); }
call complete_refund(const reversal& of) {
  return to<order::contract>(of.order_id, order::complete_refund{of.total, why_returned(of)});
}

call make_refund(const reversal& of) {
  return to<payment::contract>(of.payment_id, payment::make_refund{of.refund_id, of.refund, why_returned(of)});
}

call await_purchase(const homecoming& of) { return sagas::to_end_of("checkout", of.order_id); }
std::optional<call> put_back(const homecoming& of, const order::units& some, const story& so_far) {
  if (so_far.answer(first_step) != "completed") return std::nullopt;  // somebody has settled it by hand
  return to<inventory::contract>(some.sku, inventory::restock{of.order_id, some.quantity, of.placed_at});
}

}  // namespace

// One line a thing that happens.
// clang-format off
sagas::definition cancel_order() {
  return tolerate_refund_rejections(sagas::saga<reversal>("cancel-order", sagas::version{1})
      .deadline(0s)

      .step(first_step)
          .when_undone(decline_request)
          .call(stop_checkout)
          .retry(processor::until_answered).retry_undo(processor::until_answered)

      .step(reversing).point_of_no_return()
          .call(give_money_back))
          .retry(processor::until_answered)

      .step("settle")
          .call(record_cancelled_refund)
          .for_each(&reversal::lines, restock)
          .call(cancel_it)
          .for_each(&reversal::shares, free_share)
          .retry(processor::until_answered);
}

sagas::definition refund_order() {
  return sagas::saga<reversal>("refund-order", sagas::version{2})
      .deadline(0s)

      .step(first_step)
          .when_undone(decline_request)
          .call(await_checkout)
          .retry(processor::until_answered).retry_undo(processor::until_answered)

      // The payment knows best what can go back: if it refuses, the order goes on as it is.
      .step("make the refund")
          .call(make_refund)
          .retry(processor::until_answered);
}

sagas::definition restock_goods() {
  return sagas::saga<homecoming>("restock", sagas::version{1})
      .step(first_step).point_of_no_return()
          .call(await_purchase)
          .retry(processor::until_answered)

      .step("put the goods on the shelf")
          .for_each(&homecoming::lines, put_back)
          .retry(processor::until_answered);
}

sagas::definition refund_order_v1() {
  return sagas::saga<reversal>("refund-order", sagas::version{1})
      .deadline(10min)

      .step(first_step)
          .when_undone(decline_request)
          .call(await_checkout)

      .step("give the money back").point_of_no_return()
          .call(give_money_back)
          .retry(processor::until_answered)

      .step("settle")
          .call(record_returned_refund)
          .for_each(&reversal::lines, restock)
          .call(complete_refund)
          .retry(processor::until_answered);
}
// clang-format on

}  // namespace bv::commerce_sagas
