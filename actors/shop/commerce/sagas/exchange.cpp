// An exchange: other goods are set aside for those that have come back. No money moves.

#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/sagas/calls.hpp"

namespace bv::commerce_sagas {
namespace {

using namespace std::chrono_literals;

std::string reservation_for(const exchange& of) { return order::exchange_reservation(of.order_id, of.return_id); }

call hold_replacement(const exchange& of, const order::units& some) {
  return to<inventory::contract>(some.sku, inventory::hold{reservation_for(of), some.quantity});
}
call hold_goods(const exchange& of, const order::units& some) {
  return to<inventory::contract>(some.sku, inventory::reserve{reservation_for(of), some.quantity});
}
call free_goods(const exchange& of, const order::units& some) {
  return to<inventory::contract>(some.sku, inventory::release{reservation_for(of)});
}
call take_goods(const exchange& of, const order::units& some) {
  return to<inventory::contract>(some.sku, inventory::commit{reservation_for(of)});
}

call tell_unavailable(const exchange& of) {
  return to<order::contract>(of.order_id, order::settle_exchange{of.return_id, false});
}
call tell_taken(const exchange& of) {
  return to<order::contract>(of.order_id, order::settle_exchange{of.return_id, true});
}

// clang-format off
sagas::definition exchange_saga(std::uint32_t version, call (*set_aside)(const exchange&, const order::units&)) {
  return sagas::saga<exchange>("exchange", sagas::version{version})
      .from_feature_level(version > 1 ? runtime::level_after_0_2 : 0)
      .deadline(30s)

      .step("reserve the other goods")
          .when_undone(tell_unavailable)
          .for_each(&exchange::lines, set_aside).or_else_undo(free_goods)
          .retry_undo(processor::until_answered)

      .step("take them from the shelf").point_of_no_return()
          .for_each(&exchange::lines, take_goods)
          .retry(processor::until_answered)

      .step("have them sent")
          .call(tell_taken)
          .retry(processor::until_answered);
}
// clang-format on

}  // namespace

sagas::definition exchange_goods() { return exchange_saga(2, hold_replacement); }
sagas::definition exchange_goods_v1() { return exchange_saga(1, hold_goods); }

}  // namespace bv::commerce_sagas
