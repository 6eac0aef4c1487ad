#pragma once

#include <bitvelocity/toolkit/letters.hpp>

#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"

namespace bv::notifications {

/// What the customer of an order is told, in the language of his checkout. The order may be further on than the event:
/// only what does not change in it is used.
letter::compose order_letter(const commerce::order::customer_due& cause, const commerce::order::state& order);

/// The merchant's notification of a paid order, in English like the merchant admin.
letter::compose merchant_letter(const commerce::order::state& order);

/// Asks the customer for a bank transfer. `cause` must have an account and a contact.
letter::compose transfer_letter(const commerce::payment::customer_awaited& cause,
                                const commerce::payment::state& payment);

}  // namespace bv::notifications
