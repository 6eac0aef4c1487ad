#pragma once

#include <span>
#include <string>
#include <vector>

#include "actors/shop/commerce/contracts/bill.hpp"
#include "actors/shop/commerce/contracts/offers.hpp"
#include "actors/shop/commerce/rules/pricing/goods.hpp"

namespace bv::commerce {

using promotions = std::vector<offers::promotion_row>;

/// Whether the goods are eligible for the promotion.
bool covers(const promotion::offer& offer, const goods& some);
/// Why the promotion is not for these goods; empty if it is.
std::string misfit(const promotion::offer& offer, std::span<const goods> bought);

/// The sets of promotions of which an order gets the best: coupons are in each, since their customer has asked for them.
/// There is at least one. Errors: `coupon_unknown`, `coupon_unfit`, `coupon_used_up`, `coupons_clash`.
result<std::vector<promotions>> choices_of(std::span<const std::string> coupons, std::span<const goods> bought,
                                           const runtime::context& about);

/// Takes them off a bill without taxes whose lines are those of `bought`: free units first, then percent, then amounts,
/// each of what is left.
void add_discounts(bill& to_pay, std::span<const goods> bought, const promotions& all);

}  // namespace bv::commerce
