// A provider's adapter cannot name the payment's contract, which is in a higher layer, so it starts this saga.

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/providers/sagas/sagas.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/sagas/pay_out.hpp"
#include "actors/wallet/contracts/intent.hpp"

namespace bv::providers {
namespace {

sagas::call report_to_payment(const processor::refund_report& report) {
  return sagas::to<commerce::payment::contract>(
      report.payment_id, commerce::payment::report_refund{
                             report.reference, report.attempt, report.reversal, report.outcome.id, report.amount,
                             commerce_sagas::refund_status_of(report.outcome.status), report.outcome.failure});
}

/// The provider debits the shop as soon as a refund is pending.
sagas::call report_to_top_up(const processor::refund_report& report) {
  const bool failed = report.outcome.status == processor::refund_status::failed;
  const payments::intent::withdrawal refund{
      .id = report.outcome.id, .minor = failed ? 0 : report.amount.minor, .failed = failed};
  return sagas::to<payments::intent::contract>(report.payment_id, payments::intent::record_withdrawal{refund});
}

}  // namespace

// clang-format off
sagas::definition book_refund_report() {
  return sagas::saga<processor::refund_report>(std::string(processor::refund_report_saga), sagas::version{1})
      .step("update the payment").point_of_no_return()
          .call(report_to_payment)
          .retry(processor::until_answered);
}

sagas::definition book_top_up_refund_report() {
  return sagas::saga<processor::refund_report>(std::string(processor::top_up_refund_report_saga), sagas::version{1})
      .step("update the top-up").point_of_no_return()
          .call(report_to_top_up)
          .retry(processor::until_answered);
}
// clang-format on

}  // namespace bv::providers
