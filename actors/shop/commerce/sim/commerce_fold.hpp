#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <chrono>
#include <string_view>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"

/// What the shop's events say, by the contracts' own words. Written a second time on purpose: the
/// aggregates' `evolve` is what is to be judged. Bears any sequence of events, sensible or not.
namespace bv::sim {

/// How long a reservation lasts. A saga's hold does not expire.
inline constexpr duration goods_held_for = std::chrono::minutes{5};

void fold(commerce::cart::state& now, const commerce::cart::event& happened);
void fold(commerce::inventory::state& now, const commerce::inventory::event& happened);
void fold(commerce::order::state& now, const commerce::order::event& happened);
void fold(commerce::payment::state& now, const commerce::payment::event& happened);

/// Whether a saga takes a whole order back by the refund of that id, and pays
/// it out itself. All other refunds are paid out by a saga of their own.
bool is_sagas_refund(std::string_view id);
/// Whether the saga that makes it tells the order itself: one that was begun before merchants decided.
bool ends_order(std::string_view id);
/// Whether a merchant accepted it with the order; people made the others on the payment.
bool is_orders_refund(std::string_view id);

}  // namespace bv::sim
