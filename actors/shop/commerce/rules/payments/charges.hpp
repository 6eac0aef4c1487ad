// A charge is a payment without an order. It has no goods, tax or invoice.
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <string_view>
#include <vector>

#include "actors/shop/commerce/contracts/payment.hpp"

namespace bv::commerce::payment {

/// An order's payment has the order's ID, which cannot contain `@`. So neither can reverse the other at the provider.
inline constexpr std::string_view charge_id_prefix = "charge@";
inline bool is_charge(std::string_view payment_id) { return payment_id.starts_with(charge_id_prefix); }

result<std::vector<event>> on(const state& current, const charge& cmd, const runtime::context& ctx);

}  // namespace bv::commerce::payment
