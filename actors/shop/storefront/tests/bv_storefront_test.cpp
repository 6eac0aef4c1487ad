#include "actors/shop/storefront/contracts/bv_storefront.hpp"

#include "actors/storefront_aggregates.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::storefront::bv_storefront {
namespace {

TEST_CASE("storefront: a page is published, replaced, and removed by an empty text") {
  test::scenario<contract> story(make_bv_storefront(), "main");
  const legal_page contact{page_kind::contact, "Marktgasse 1"}, first{page_kind::terms, "First"},
      second{page_kind::terms, "Second"};
  story.when(contact).then({page_published{contact}}).when(contact).without_effect();
  CHECK(story.when(first).when(second).now_held().pages == std::vector{second, contact});
  story.when(legal_page{page_kind::terms, " \n"}).then({page_removed{page_kind::terms}});
  story.when(legal_page{page_kind::terms, ""}).without_effect();
  CHECK(story.now_held().pages == std::vector{contact});
}

TEST_CASE("storefront: unchanged settings write no event, and only the ID main has settings") {
  test::scenario<contract> story(make_bv_storefront(), "main");
  const appearance chosen{"Tea", "", "logo-1", "#8a1c4a", ""};
  const order_mail address{"orders@shop.example"};
  story.when(chosen).then({appearance_set{chosen}}).when(chosen).without_effect();
  story.when(address).then({order_mail_set{address}}).when(address).without_effect();
  test::scenario<contract>(make_bv_storefront(), "other").when(chosen).rejected("shop_unknown", error_kind::not_found);
}

}  // namespace
}  // namespace bv::storefront::bv_storefront
