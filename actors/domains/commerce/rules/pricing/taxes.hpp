#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "actors/domains/commerce/contracts/bill.hpp"
#include "actors/domains/commerce/contracts/shop.hpp"
#include "actors/domains/commerce/rules/pricing/goods.hpp"

namespace bv::commerce {

/// The tax in an amount that includes it, or on top of one that does not; a half is rounded up. `percent`: as "8.875".
std::int64_t tax_of(std::int64_t minor, std::string_view percent, bool included);

/// Null: nothing is taxed there.
const shop::tax_rate* tax_rate_for(const shop::terms& terms, const destination& to, std::string_view tax_class);

/// Adds the taxes to a bill that has its discounts, and whose lines are those of `bought`.
void add_taxes(bill& to_pay, std::span<const goods> bought, std::string_view shipping_class, const shop::terms& terms,
               const destination& to);

}  // namespace bv::commerce
