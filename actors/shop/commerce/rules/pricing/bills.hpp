#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/shop/commerce/contracts/bill.hpp"
#include "actors/shop/commerce/contracts/shop.hpp"
#include "actors/shop/commerce/rules/pricing/goods.hpp"

namespace bv::commerce {

/// What an order of the goods comes to: a bill for each way to ship them there, the cheapest first; or one without
/// shipping, if nothing is shipped or no place is named. The goods are of one currency, and `coupons` are codes.
/// `terms` may be null. Errors: those of choices_of(); `not_shipped_there`, `nothing_to_pay`, `price_out_of_range`.
result<std::vector<bill>> bills_for(std::span<const goods> bought, const shop::terms* terms,
                                    const std::optional<destination>& to, std::span<const std::string> coupons,
                                    const runtime::context& about);

/// The goods at their unit prices, without shipping, discounts or taxes.
bill goods_bill(std::span<const goods> bought);
/// Sets the total from the lines and the shipping.
void sum_up(bill& to_pay);

/// Rounds down to what a card can be charged or refunded. Card networks lack the last digit of some currencies.
std::int64_t chargeable_minor(const money& amount);

/// The bill of an order that has none.
bill plain_bill(const lines& ordered, const money& total);

}  // namespace bv::commerce
