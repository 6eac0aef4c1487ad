#include "actors/shop/commerce/rules/orders/open_items.hpp"

#include <algorithm>

#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"

namespace bv::commerce {
namespace {

result<std::string> open_item_of_order(bytes_view encoded) {
  using order::return_status, order::status;
  order::state state;
  BV_TRY(order::contract::decode(encoded, state));
  if (state.status != status::shipped && state.status != status::delivered && state.status != status::cancelled &&
      state.status != status::refunded)
    return "is " + std::string(to_string(state.status)) + " and has not shipped";
  if (state.request != order::request::none) return "has an open " + std::string(to_string(state.request)) + " request";
  const auto is_open = [](const order::comeback& goods) {
    return goods.status != return_status::declined && goods.status != return_status::received &&
           goods.status != return_status::exchanged;
  };
  return std::ranges::any_of(state.returns, is_open) ? "has an open return" : "";
}

result<std::string> open_item_of_payment(bytes_view encoded) {
  using payment::refund_status;
  payment::state state;
  BV_TRY(payment::contract::decode(encoded, state));
  const auto is_unpaid = [](const payment::refund& refund) {
    return refund.status == refund_status::owed || refund.status == refund_status::pending ||
           refund.status == refund_status::failed;
  };
  const bool owes =
      std::ranges::any_of(state.refunds, is_unpaid) || (state.transfer && state.transfer->to_repay_minor > 0);
  return owes ? "has a refund that is not paid out" : "";
}

}  // namespace

result<std::string> open_item(std::string_view type, bytes_view state) {
  if (type == "order") return open_item_of_order(state);
  return type == "payment" ? open_item_of_payment(state) : std::string();
}

}  // namespace bv::commerce
