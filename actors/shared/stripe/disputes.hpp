#pragma once

#include <cstdint>
#include <string>

#include "actors/shared/processor/contracts/dispute.hpp"
#include "actors/shared/stripe/intent.hpp"

namespace bv::stripe {

/// The command that records a Stripe dispute object as it is now.
processor::dispute::command dispute_command(const object& dispute, const payment_name& payment);

/// The disputes of one PaymentIntent.
struct dispute_totals {
  bool open = false;
  bool chargeback_open = false;  ///< an open dispute that is not an inquiry
  std::int64_t lost = 0;         ///< in closed disputes, in Stripe's units; it can exceed the charge
};
result<dispute_totals> read_disputes(session& stripe, const intent& payment);

}  // namespace bv::stripe
