#include "actors/shop/commerce/contracts/shop.hpp"

#include "actors/shop/commerce/commerce.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::commerce::shop {
namespace {

using test::start;

const terms typed{.seller = {"Shop", "Here", "de"}, .tax_rates = {{"us", " ny", "100-", "", "Tax", "4"}}};

TEST_CASE("shop: its codes are kept as they are compared") {
  test::scenario<contract> story(make_shop(), "main");
  story.when(typed).then({terms_set{
      {.seller = {"Shop", "Here", "DE", "", "UTC"}, .tax_rates = {{"US", "NY", "100", "", "Tax", "4"}}}, start}});
  story.when(typed).without_effect();
  story.when(drop_terms{}).then({terms_dropped{start}});
  test::scenario<contract>(make_shop(), "other").when(typed).rejected("shop_unknown", error_kind::not_found);
}

TEST_CASE("shop: terms that no order could be priced by are refused") {
  std::vector<terms> unsound(4, typed);
  unsound[0].seller.time_zone = "Berlin";
  unsound[1].tax_rates.push_back({"US", "NY", "100", "", "Again", "5"});
  unsound[2].shipping = {{"p", "P", "", {{.countries = {"UK"}, .price = {1, "USD"}}}}};
  unsound[3].shipping = {{"p", "P", "", {{.price = {-1, "USD"}}}}};
  for (const auto& one : unsound)
    test::scenario<contract>(make_shop(), "main").when(one).rejected("terms_unsound", error_kind::invalid);
}

}  // namespace
}  // namespace bv::commerce::shop
