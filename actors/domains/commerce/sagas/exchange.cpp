// An exchange: other goods are set aside for those that have come back. No money moves.

#include "actors/domains/commerce/sagas/calls.hpp"
#include "base/hash.hpp"

namespace bv::commerce_sagas {
namespace {

using namespace std::chrono_literals;

std::string reservation_for(const exchange& of) {
  return "exchange~" + to_hex(hash128(of.order_id + "/" + of.return_id));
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

}  // namespace

// clang-format off
sagas::definition exchange_goods() {
  return sagas::saga<exchange>("exchange", sagas::version{1})
      .deadline(30s)

      .step("reserve the other goods")
          .when_undone(tell_unavailable)
          .for_each(&exchange::lines, hold_goods).or_else_undo(free_goods)

      .step("take them from the shelf").point_of_no_return()
          .for_each(&exchange::lines, take_goods)
          .retry(sagas::default_undo_retry)

      .step("have them sent")
          .call(tell_taken)
          .retry(sagas::default_undo_retry);
}
// clang-format on

}  // namespace bv::commerce_sagas
