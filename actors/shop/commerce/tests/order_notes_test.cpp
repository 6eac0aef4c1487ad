#include "actors/shop/commerce/contracts/order_notes.hpp"

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/orders_by_customer.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::commerce::order_notes {
namespace {

TEST_CASE("notes: they are on orders that there are, and say who wrote them") {
  test::scenario<contract> story(make_order_notes(), "o");
  story.by("mia").when(add_note{"Rings twice."}).rejected("order_unknown", error_kind::not_found);
  story.facts().put("orders_by_customer", "o/default/o", encode(orders_by_customer::order_row{.id = "o"}));
  story.when(add_note{"Rings twice."}).then({written{{"1", "Rings twice.", "mia", test::start}}});
  story.when(strike{"1"}).then({struck{"1"}});
  story.when(strike{"1"}).without_effect();
}

}  // namespace
}  // namespace bv::commerce::order_notes
