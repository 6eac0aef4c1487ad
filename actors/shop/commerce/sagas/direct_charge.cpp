// The payment steps of a checkout, for a payment that has no order.

#include <optional>
#include <string>

#include "actors/shop/commerce/sagas/calls.hpp"

namespace bv::commerce_sagas {
namespace {

constexpr std::string_view charge_saga = "commerce.charge";
constexpr sagas::step_name charge_authorization{"authorize payment"};

template <processor::operation Operation>
call move_charge(const direct_charge& input) {
  return move_money(Operation,
                    {input.payment_id, input.payment_id, input.customer, input.means, {}, input.authorize_by},
                    input.amount);
}

std::optional<timestamp> charge_deadline(const direct_charge& input) { return input.authorize_by; }

call close_charge(const direct_charge& input, const story& run) {
  const auto reason = reason_or(run.reason(), "charge_failed");
  if (reason != "payment_declined") return to<payment::contract>(input.payment_id, payment::void_authorization{reason});
  return to<payment::contract>(input.payment_id,
                               payment::decline_with_cause{reason, reason_or(run.fault_message(), reason)});
}

call record_charge_authorization(const direct_charge& input, const story& run) {
  const auto approval = run.answer_as<processor::acknowledgement>(charge_authorization);
  return to<payment::contract>(input.payment_id,
                               payment::authorize{approval ? approval->authorization_code : "wallet"});
}

call record_charge_capture(const direct_charge& input) {
  return to<payment::contract>(input.payment_id, payment::capture{});
}

call start_charge(const payment::charge_started& fact, const payment::state& current) {
  return sagas::to_saga(
      std::string(charge_saga), current.id,
      direct_charge{current.id, current.customer, current.amount.value(), current.means, fact.authorize_by});
}

}  // namespace

// clang-format off
sagas::definition charge_directly() {
  return sagas::saga<direct_charge>(std::string(charge_saga), sagas::version{1})
      .deadline_from(charge_deadline)

      .step(charge_authorization)
          .when_undone(close_charge)
          .call(move_charge<processor::operation::authorize>).compensate(move_charge<processor::operation::reverse>)
          .retry(processor::authorization_retry).wait_out_overload()
          .retry_undo(processor::until_answered)

      .step("record the authorization")
          .call(record_charge_authorization)
          .retry(processor::until_answered)

      .step("capture payment").point_of_no_return().compensate_if_rejected()
          .call(move_charge<processor::operation::capture>)
          .retry(processor::until_answered)

      .step("record the capture")
          .call(record_charge_capture)
          .retry(processor::until_answered);
}
// clang-format on

sagas::reaction start_direct_charge() {
  return sagas::when_with_state<payment::contract, payment::charge_started>("start-charge", start_charge);
}

}  // namespace bv::commerce_sagas
