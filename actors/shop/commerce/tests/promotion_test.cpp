#include "actors/shop/commerce/contracts/promotion.hpp"

#include "actors/shop/commerce/commerce.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::commerce::promotion {
namespace {

using test::start;

TEST_CASE("promotion: it is used as often as it may, in all and by each, and an order uses it once") {
  test::scenario<contract> story(make_promotion(), "TWO");
  story.given({offered{{.name = "Two", .percent = 5, .uses_max = 2, .uses_per_customer_max = 1}, start}});
  story.when(redeem{"o-1", "ada"}).then({redeemed{"o-1", "ada", start}});
  story.when(redeem{"o-1", "ada"}).without_effect();
  story.when(redeem{"o-2", "ada"}).rejected("coupon_used_up");
  story.when(redeem{"o-3", "bob"}).then({redeemed{"o-3", "bob", start}});
  story.when(redeem{"o-4", "eve"}).rejected("coupon_used_up");
  story.when(give_back{"o-2"}).without_effect();
  story.when(give_back{"o-1"}).then({given_back{"o-1", "ada", start}});
  story.when(withdraw{}).then({withdrawn{start}});
  story.when(redeem{"o-5", "ada"}).then({redeemed{"o-5", "ada", start}});
}

TEST_CASE("promotion: a coupon code is also counted by e-mail address, and an automatic promotion is not") {
  test::scenario<contract> story(make_promotion(), "ONCE");
  story.given({offered{{.name = "Once", .percent = 5, .uses_per_customer_max = 1}, start}});
  story.when(redeem{"o-1", "guest-1", "f1"}).then({redeemed{"o-1", "guest-1", start, "f1"}});
  story.when(redeem{"o-2", "guest-2", "f1"}).rejected("coupon_used_up");
  story.when(redeem{"o-2", "guest-1", "f2"}).rejected("coupon_used_up");
  story.when(give_back{"o-1"}).then({given_back{"o-1", "guest-1", start, "f1"}});
  story.when(redeem{"o-2", "guest-2", "f1"}).then({redeemed{"o-2", "guest-2", start, "f1"}});
  story.given({offered{{.name = "Once", .percent = 5, .automatic = true, .uses_per_customer_max = 1}, start}});
  story.when(redeem{"o-3", "guest-3", "f1"}).then({redeemed{"o-3", "guest-3", start}});
}

TEST_CASE("promotion: it has what its kind needs") {
  for (const auto& one : {offer{.name = "x"}, offer{.name = "x", .kind = kind::amount},
                          offer{.name = "x", .kind = kind::take_and_pay, .take = 2, .pay = 2},
                          offer{.name = "x", .percent = 1, .minimum = common::money{5, "ZZZ"}},
                          offer{.name = "x", .percent = 1, .from = start, .until = start}})
    test::scenario<contract>(make_promotion(), "X").when(one).rejected("offer_unsound", error_kind::invalid);
}

}  // namespace
}  // namespace bv::commerce::promotion
