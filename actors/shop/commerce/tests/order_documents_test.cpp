// covers: actors/shop/commerce/rules/orders/decisions.cpp
#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::commerce::order {
namespace {

TEST_CASE("order: a refund before the invoice gets its credit note with the invoice") {
  const auto now = test::start;
  placed with_seller{"o", "alice", {{"MUG-1", "Mug", 2, {12'50, "USD"}}}, {25'00, "USD"}, "pay-1", now};
  with_seller.particulars = particulars{.parties = {.seller = seller{"Shop", "Here", "US"}}};
  test::scenario<contract> story(make_order(), "order", "o");
  story.given({with_seller, confirmed{now}, refund_recorded{"r-1", {5'00, "USD"}, "mistake", now, {20'00, "USD"}}});
  story.when(mark_paid{}).then({paid{now}, invoice_due{"", now}, invoice_due{"r-1", now}});
}

}  // namespace
}  // namespace bv::commerce::order
