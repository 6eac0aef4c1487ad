#pragma once

#include <bitvelocity/aggregate.hpp>

#include "actors/shared/risk/rules/assess.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"

namespace bv::commerce::cart {

// All are for a cart that is open and has lines.

result<quoted> quote_for(const state& now, const ask_quote& wish, const runtime::context& about);
result<checkout_started> checkout_of(const state& now, const checkout& wish, const runtime::context& about);

/// Nothing while fraud scoring is off, and for orders that cannot be charged back: free ones and bank transfers.
std::optional<risk::verdict> assess_risk(const state& current, const checkout_started& started,
                                         const runtime::context& ctx);

}  // namespace bv::commerce::cart
