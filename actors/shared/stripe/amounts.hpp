#pragma once

#include <bitvelocity/toolkit/money.hpp>
#include <cstdint>
#include <string>
#include <string_view>

/// Stripe counts most currencies in the minor units of ISO 4217, and a few in others (docs.stripe.com/currencies).
namespace bv::stripe {

/// Error `amount_not_payable`: Stripe has no unit for it, as for a fraction of an ariary.
result<std::int64_t> to_stripe(const common::money& amount);

/// `currency`: in small letters, as Stripe writes it.
common::money from_stripe(std::int64_t amount, std::string_view currency);

std::string currency_of(const common::money& amount);

}  // namespace bv::stripe
