#pragma once

#include <string>

#include "actors/shared/stripe/operations.hpp"

namespace bv::stripe {

/// These block, and have the effect of one call however often they are repeated. Errors: those of `api`,
/// `payment_disputed` and `refund_failed`.

/// Refunds the instruction's amount of a PaymentIntent. Also `payment_not_captured` and `amount_not_payable`.
result<processor::acknowledgement> refund_amount(const errand& task, const intent& payment);
/// Refunds all that remains of a captured PaymentIntent.
result<processor::acknowledgement> refund_remainder(const errand& task, const intent& payment);

/// The current state of the refund that the instruction names by Stripe's ID.
result<processor::acknowledgement> look_up_refund(const errand& task);

/// Describes a Stripe refund object as it is now.
processor::refund_report report_of_refund(const object& refund, const std::string& payment_id);

}  // namespace bv::stripe
