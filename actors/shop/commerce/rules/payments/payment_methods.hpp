// How long a payment may take, by its method.
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <optional>

#include "actors/shop/commerce/contracts/means.hpp"

namespace bv::commerce {

/// What a checkout that starts now waits for; nothing if the method needs no action by the customer.
/// Errors: `payment_method_unavailable`, `cluster_upgrading`.
result<std::optional<payment_wait>> wait_for_method(const std::optional<means>& method, const runtime::context& about);

/// When an order or payment that is created now expires unless it is authorized. For a method that waits for the
/// customer, this is not before the deadline of its checkout.
timestamp unpaid_expiry(const std::optional<means>& method, const runtime::context& about);

}  // namespace bv::commerce
