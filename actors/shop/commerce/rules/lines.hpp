#pragma once

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <cstddef>
#include <cstdint>

#include "actors/shop/commerce/contracts/line.hpp"

namespace bv::commerce {

using common::money;

using lines = keyed_list<line, &line::sku>;

/// The highest price of one unit in any currency: so low that no sum of a hundred lines of a thousand units overflows.
inline constexpr std::int64_t unit_price_max_minor = 90'000'000'000'000;

/// Sum over quantity × price of at least one line. Errors: `price_out_of_range`, `currency_mixed`, `amount_too_large`.
result<money> total_of(const lines& of);

/// Whether an order may be made of these lines; what a cart may hold is the same, but for the least worth.
/// Errors: `order_too_many_lines`, `item_limit`, `order_above_maximum`.
result<void> check_not_too_much(const lines& ordered, const money& total, const runtime::context& about);
/// The same, and `order_below_minimum`.
result<void> check_order_limits(const lines& ordered, const money& total, const runtime::context& about);

}  // namespace bv::commerce
