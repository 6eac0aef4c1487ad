// A discount or a shipping price can depend on the whole order: on a minimum value, or on a number of units. A bill
// therefore records those conditions, and a partial return prices the goods that the customer keeps by them again. The
// shop's current settings and promotions play no part in that.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "actors/shop/commerce/contracts/bill.hpp"
#include "actors/shop/commerce/rules/pricing/discounts.hpp"

namespace bv::commerce {

std::uint64_t grams_of(std::span<const goods> bought);

/// The first rate of the method for the weight and value of the goods; null if there is none.
const fallback_rate* first_matching_rate(std::span<const fallback_rate> rates, std::string_view method,
                                         std::span<const goods> bought);

/// Stores the promotions in the bill if a partial return can change what they, or the shipping, come to.
void record_promotion_rules(bill& to_pay, std::span<const goods> bought, const promotions& used);

/// The bill of some of an order's lines, which are not empty. Nothing if they still meet every condition, so that they
/// cost their share of the original. The shipping never becomes cheaper.
std::optional<bill> bill_of_kept_goods(const bill& original, const lines& kept);

}  // namespace bv::commerce
