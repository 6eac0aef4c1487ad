#pragma once

#include "actors/domains/commerce/contracts/cart.hpp"
#include "actors/runtime/entities/aggregate.hpp"

namespace bv::commerce::cart {

// Both are for a cart that is open and has lines.

result<quoted> quote_for(const state& now, const ask_quote& wish, const runtime::context& about);
result<checkout_started> checkout_of(const state& now, const checkout& wish, const runtime::context& about);

}  // namespace bv::commerce::cart
