#pragma once

#include "actors/shared/processor/contracts/payment_processor.hpp"
#include "actors/shared/stripe/intent_finder.hpp"

namespace bv::stripe {

/// One instruction of a saga, and what it takes to carry it out.
struct errand {
  session& stripe;
  intent_finder& intents;
  const payment_name& name;
  const processor::instruction& asked;
  std::string return_origin = {};  ///< of the pages to which a customer returns from a hosted payment
};

/// Each may be done any number of times, by any node, with the effect of once. They block. Errors: those of `api`, and:

/// The PaymentIntent's id. `payment_declined`.
result<std::string> authorize(const errand& to);
/// `authorization_gone`, `payment_not_found`.
result<void> capture(const errand& to);
/// `payment_disputed`.
result<processor::acknowledgement> reverse(const errand& to);
/// `payment_disputed`, `payment_not_found`, `payment_not_captured`, `refund_failed`.
result<processor::acknowledgement> refund(const errand& to);

result<processor::statement> read_statement(const errand& to);

}  // namespace bv::stripe
