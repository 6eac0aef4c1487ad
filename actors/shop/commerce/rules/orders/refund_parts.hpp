#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "actors/shop/commerce/contracts/order.hpp"

namespace bv::commerce::order {

/// Its own, or the one of an order that has none.
bill bill_of(const state& now);

/// Allocates a refund that the order has not recorded yet: first to the units and shipping that it was granted for,
/// then proportionally to what remains. No line is refunded more money or tax than was paid for it, and a fully
/// refunded line returns all its tax. A discount that the kept goods no longer earn is a negative part at their rate.
std::vector<refund_part> refund_parts(const state& now, std::string_view refund_id, std::int64_t minor);

/// Negative parts that take a chargeback back, in the ratio in which chargebacks were booked on the bill's lines.
std::vector<refund_part> won_back_parts(const state& now, std::int64_t won_minor);

/// The rate of the tax in a part of a refund; empty if none applied.
const std::string& tax_percent_of(const bill& whole, const refund_part& part);

/// The net amount and tax of a bill, or of a refund, for each percentage. An empty one stands for what was not taxed.
std::vector<tax_sum> sums_by_rate(const bill& whole);
std::vector<tax_sum> sums_by_rate(const bill& whole, const std::vector<refund_part>& parts);

}  // namespace bv::commerce::order
