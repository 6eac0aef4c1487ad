#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "actors/shop/commerce/contracts/bill.hpp"
#include "actors/shop/commerce/contracts/shop.hpp"
#include "actors/shop/commerce/rules/pricing/goods.hpp"

namespace bv::commerce {

/// The tax in an amount that includes it, or on top of one that does not; a half is rounded up. `percent`: as "8.875".
std::int64_t tax_of(std::int64_t minor, std::string_view percent, bool included);

/// "19" and "19.0" are the same, and so are "0" and no rate.
bool is_same_percent(std::string_view left, std::string_view right);

/// Goods of this class are taxed only by rates that name it, never by a standard rate.
inline constexpr std::string_view tax_free_class = "tax-free";
bool is_tax_free(std::string_view tax_class);

/// The most specific rate for the destination and the class. It points into `terms`; null if none applies.
const shop::tax_rate* tax_rate_at(const shop::terms& terms, const destination& to, std::string_view tax_class);

/// Error `address_invalid`, with the context `where`.region: the tax depends on the region, and the destination's is
/// missing, unknown, or larger than those of the rates.
result<void> require_tax_region(const shop::terms& terms, const destination& to, const std::string& where);

/// Adds the taxes to a bill that has its discounts, and whose lines are those of `bought`.
void add_taxes(bill& to_pay, std::span<const goods> bought, std::string_view shipping_class, const shop::terms& terms,
               const destination& to);

/// The same, at the rates of an earlier bill that has all of these lines.
void add_taxes_as_in(bill& to_pay, std::span<const goods> bought, const bill& earlier);

}  // namespace bv::commerce
