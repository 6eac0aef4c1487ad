// The gift saga moves points between two cards: either both cards change or neither does.
#include <bitvelocity/saga.hpp>

#include "contracts/card.hpp"
#include "parts.hpp"

namespace my_project {
namespace {

using card::gift_asked;

bv::call hold(const gift_asked& gift) {
  return bv::to<card::contract>(gift.from, card::hold{gift.gift_id, gift.points});
}
bv::call release(const gift_asked& gift) { return bv::to<card::contract>(gift.from, card::release{gift.gift_id}); }
bv::call settle(const gift_asked& gift) { return bv::to<card::contract>(gift.from, card::settle{gift.gift_id}); }
bv::call earn(const gift_asked& gift) { return bv::to<card::contract>(gift.to, card::earn{gift.points}); }

}  // namespace

bv::saga_definition gift() {
  return bv::saga<gift_asked>("gift", bv::version{1})
      .step("hold")
      .call(hold)
      .compensate(release)
      .step("transfer")
      .point_of_no_return()
      .call(settle)
      .call(earn)
      .retry(bv::persistent_retry);
}

// Clients may choose the gift ID, so the saga ID also contains the card. A second gift from the same card with the
// same ID counts as a duplicate; without ignore_rejection it would become a dead letter.
bv::reaction start_gift() {
  return bv::when<card::contract, gift_asked>(
             "start-gift",
             [](const gift_asked& gift) { return bv::to_saga("gift", gift.from + "." + gift.gift_id, gift); })
      .ignore_rejection("saga_exists");
}

}  // namespace my_project
