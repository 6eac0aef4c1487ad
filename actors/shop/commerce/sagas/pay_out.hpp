// How sagas read the provider's response to a refund or a reversal.
#pragma once

#include <array>
#include <bitvelocity/saga.hpp>
#include <string>
#include <string_view>

#include "actors/shared/processor/contracts/payment_processor.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"

namespace bv::commerce_sagas {

/// Rejections that mean that the provider pays nothing. They fail the refund, for staff to handle, and not the saga.
inline constexpr std::array<std::string_view, 5> refund_rejections{
    "amount_not_payable", "payment_disputed", "payment_not_captured", "provider_refused", "refund_failed"};

/// Makes the step's last call tolerate `refund_rejections`.
template <class Input>
sagas::saga_builder<Input>& tolerate_refund_rejections(sagas::saga_builder<Input>& builder) {
  for (const auto code : refund_rejections) builder.ignore_rejection(std::string(code));
  return builder;
}

/// The outcome of the refund or reversal that `step` requested.
processor::refund_outcome refund_outcome_of(const sagas::story& run, sagas::step_name step);

commerce::payment::refund_status refund_status_of(processor::refund_status reported);

}  // namespace bv::commerce_sagas
