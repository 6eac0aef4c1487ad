// The review of a held payment, as a child of the payment's saga. It has no deadline: the case's timer ends the wait,
// and the parent cancels it if the payment is cancelled.

#include <bitvelocity/mutation.hpp>
#include <bitvelocity/saga.hpp>

#include "actors/shared/fraud/contracts/fraud_case.hpp"
#include "actors/shared/fraud/fraud.hpp"
#include "actors/shared/processor/calls.hpp"
#include "actors/shared/risk/sagas/screening.hpp"

namespace bv::fraud {
namespace {

constexpr sagas::step_name staff_wait{"wait for staff"};
constexpr std::string_view outcome_signal = "review-closed", proceed_payload = "proceed";

sagas::call open_review(const risk::screening& held) {
  return sagas::to<fraud_case::contract>(
      held.id,
      fraud_case::open{{held.payer, held.payee, held.amount, {}, held.approve_on_expiry}, held.review_minutes});
}

sagas::call withdraw_review(const risk::screening& held) {
  return sagas::to<fraud_case::contract>(held.id, fraud_case::withdraw{});
}

std::optional<sagas::call> decline_unless_approved(const risk::screening& /*held*/, const sagas::story& results) {
  if (results.result_of(staff_wait) == proceed_payload || mutated("rejected-payment-proceeds")) return std::nullopt;
  return risk::decline_payment();
}

result<std::vector<sagas::call>> send_outcome(const runtime::logged_event& logged, bytes_view /*state*/) {
  fraud_case::event evt;
  BV_TRY(fraud_case::contract::decode(logged.payload, evt));
  const auto& outcome = std::get<fraud_case::closed>(evt);
  if (outcome.status == fraud_case::status::withdrawn) return std::vector<sagas::call>{};
  return sagas::as_call_list(sagas::to<sagas::run::contract>(
      sagas::saga_id(risk::review_saga, logged.entity.id()),
      sagas::run::receive{std::string(outcome_signal), std::string(outcome.proceeds ? proceed_payload : "decline")}));
}

}  // namespace

// clang-format off
sagas::definition review_payment() {
  return sagas::saga<risk::screening>(std::string(risk::review_saga), sagas::version{1})
      .deadline(duration::zero())

      .step("open the review")
          .call(open_review).compensate(withdraw_review)
          .retry(processor::until_answered).retry_compensation(processor::until_answered)

      .step(staff_wait).await_signal(std::string(outcome_signal))

      .step("apply the outcome")
          .call(decline_unless_approved);
}
// clang-format on

sagas::reaction signal_review_outcome() {
  return sagas::reaction{.name = "signal-review-outcome",
                         .type = fraud_case::contract::reflection().name(),
                         .ordinal = schema::ordinal_of<fraud_case::event, fraud_case::closed>(),
                         .respond = send_outcome}
      .ignore_rejection("saga_over");
}

}  // namespace bv::fraud
