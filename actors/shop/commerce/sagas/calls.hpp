// What the shop's sagas have in common.
#pragma once

#include <bitvelocity/saga.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <string>

#include "actors/shared/risk/sagas/screening.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/checkout.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/contracts/promotion.hpp"
#include "actors/shop/commerce/contracts/sale.hpp"
#include "actors/shop/commerce/sagas/commerce_sagas.hpp"
#include "actors/shop/commerce/sagas/money.hpp"

namespace bv::commerce_sagas {

namespace cart = commerce::cart;
namespace inventory = commerce::inventory;
namespace order = commerce::order;
namespace payment = commerce::payment;
namespace promotion = commerce::promotion;
namespace sale = commerce::sale;

using sagas::call;
using sagas::story;
using sagas::to;

/// An order is paid by one payment, which has its id.
inline std::string payment_of(const std::string& order_id) { return order_id; }

inline std::optional<commerce::means> means_in(const std::optional<commerce::particulars>& of) {
  return of ? of->means : std::nullopt;
}

/// The child saga that waits for an order's bank transfer. Its business ID is the order's.
inline constexpr std::string_view transfer_saga = "commerce.bank-transfer";

/// Makes what an order has taken of a coupon or a quota free for others.
inline call give_back(const std::string& order_id, const share& taken) {
  return taken.sale.empty() ? to<promotion::contract>(taken.promotion, promotion::give_back{order_id})
                            : to<sale::contract>(taken.sale, sale::give_back{order_id});
}

/// Contracts bound reasons to 200 characters and want one.
inline std::string reason_or(std::string_view reason, std::string_view otherwise) {
  return std::string(common::beginning_of(reason.empty() ? otherwise : reason, 200));
}

}  // namespace bv::commerce_sagas
