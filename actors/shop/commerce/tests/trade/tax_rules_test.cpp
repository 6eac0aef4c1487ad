// covers: actors/shop/commerce/views/tax_settings.cpp
#include "actors/shop/commerce/rules/pricing/regions.hpp"
#include "actors/shop/commerce/rules/pricing/taxes.hpp"
#include "actors/shop/commerce/tests/trade/open_shop.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::commerce::trade {
namespace {

/// The tax on a mug, or the code of the rejection.
std::string tax_on_a_mug(open_shop& here, const std::string& country, const std::string& region) {
  const auto id = std::to_string(here.time.now().ns);
  here.fill(id, {{"MUG", 1}});
  const address to{
      .name = "A", .line1 = "B", .city = "C", .region = region, .postal_code = "38001", .country = country};
  auto code = here.check_out(id, {.order_id = id, .ship_to = to});
  return code.empty() ? std::to_string(here.order(id).total.minor - 12'50) : code;
}

TEST_CASE("tax rules: every spelling of a region has its rate, and an unknown one is rejected where that matters") {
  open_shop here({.seller = {"Shop", "Here", "US"},
                  .tax_rates = {{"US", "california", "", "", "Tax", "8"},
                                {"ES", "", "", "", "IVA", "20"},
                                {"ES", "ES-CN", "", "", "IGIC", "4"},
                                {"IT", "RM", "", "", "IVA", "10"}}});
  CHECK(here.look<shop::contract>("main").terms->tax_rates.front().region == "CA");
  for (const auto* region : {"CA", "California", " us-ca", "C.A."}) CHECK(tax_on_a_mug(here, "US", region) == "100");
  for (const auto* region : {"Calif.", "ZZ"}) CHECK(tax_on_a_mug(here, "US", region) == "address_invalid");
  for (const auto* region : {"Oregon", "AE"}) CHECK(tax_on_a_mug(here, "US", region) == "0");
  for (const auto* region : {"Canarias", "Santa Cruz de Tenerife"}) CHECK(tax_on_a_mug(here, "ES", region) == "50");
  for (const auto* region : {"malaga", "Gerona", "La Rioja"}) CHECK(tax_on_a_mug(here, "ES", region) == "250");
  CHECK(tax_on_a_mug(here, "ES", "") == "address_invalid");
  CHECK(tax_on_a_mug(here, "IT", "Lazio") == "address_invalid");
  CHECK(tax_on_a_mug(here, "DE", "Anywhere") == "0");
  here.fill("ada", {{"MUG", 1}});
  CHECK(here.refusal<cart::contract>("ada", cart::ask_quote{destination{"US"}}) == "");
  CHECK(here.refusal<cart::contract>("ada", cart::ask_quote{destination{"US", "ZZ"}}) == "address_invalid");
  CHECK(here.answer<desk::region_list>(desk::country_regions{"ca"}).items.size() == 13);
}

TEST_CASE("tax rules: each region is found by its code, and by its name if that is unique") {
  for (const auto* country : {"US", "CA", "AU", "BR", "CN", "IN", "JP", "MX", "ES", "IT", "DE", "PT", "GB"}) {
    const auto all = regions_of(country);
    REQUIRE_FALSE(all.empty());
    for (const auto& region : all) {
      const std::string code = std::string(country) + "-" + std::string(region.code);
      CAPTURE(code);
      CHECK(find_region(country, code) == &region);
      const auto* const named = find_region(country, region.name());
      REQUIRE(named != nullptr);
      CHECK((named == &region || is_part_of(country, named->code, region.code)));
    }
  }
}

TEST_CASE("tax rules: spellings that an earlier version stored keep working, and new unknown ones are rejected") {
  const shop::terms stored{.seller = {"Shop", "Here", "US", "", "UTC"},
                           .tax_rates = {{"US", "CALIF.", "", "", "Tax", "7"}, {"US", "NEW YORK", "", "", "Tax", "4"}}};
  const std::vector<goods> bought{{{"MUG", "", 1, usd(100'00)}}};
  for (const auto& [region, tax] : {std::pair("CALIF.", 7'00), {"NY", 4'00}}) {
    CHECK(require_tax_region(stored, {"US", region}, "to"));
    bill made{.lines = {{.sku = "MUG", .total_minor = 100'00}}};
    add_taxes(made, bought, "", stored, {"US", region});
    CHECK(made.lines.front().tax_minor == tax);
  }
  test::scenario<shop::contract>(make_shop(), "main").when(stored).rejected("terms_unsound", error_kind::invalid);
  auto resolved = stored;
  resolved.tax_rates.back().region = "NY";
  test::scenario<shop::contract>(make_shop(), "main")
      .given({shop::terms_set{stored, test::start}})
      .when(stored)
      .then({shop::terms_set{resolved, test::start}});
}

TEST_CASE("tax rules: a tax class ignores case, and one without a rate is reported") {
  open_shop here;
  here.sell("ATLAS", 107'00, "Books", {.tax_class = "Books"});
  CHECK(here.buy("o", {{"ATLAS", 1}}).particulars->bill.lines.front().tax_percent == "7");
  CHECK(here.answer<desk::tax_warnings>(desk::check_tax_settings{}).warnings.empty());
  here.sell("TEA", 5'00, "Food", {.tax_class = "food"});
  here.settle();
  CHECK(here.answer<desk::tax_warnings>(desk::check_tax_settings{}).warnings ==
        std::vector<std::string>{
            "The tax class 'food' has no rate, so the standard rate applies. It is used by the product TEA."});
}

TEST_CASE("tax rules: shipping can follow the rates of the goods, also in its refund") {
  auto terms = german_terms();
  terms.tax_included = false;
  terms.shipping_tax_follows_goods = true;
  terms.shipping = {{"parcel", "Parcel", "", {{.price = usd(6'00)}}}};
  open_shop here(terms);
  here.sell("LOW", 10'00, "Books", {.tax_class = "books"});
  here.sell("HIGH", 20'00, "Goods", {});
  const auto mixed = here.buy("o", {{"LOW", 1}, {"HIGH", 1}}).particulars->bill;
  CHECK(mixed.total == usd(41'40));
  CHECK(mixed.taxes == std::vector<tax_sum>{{"VAT", "7", 12'00, 84}, {"VAT", "19", 24'00, 4'56}});
  CHECK(here.on_order("o", order::accept_refund{.shipping = true}) == "");
  CHECK(here.order("o").refunds.back().parts ==
        std::vector<order::refund_part>{{"", 2'14, 14, "7"}, {"", 4'76, 76, "19"}});
  CHECK(here.buy("p", {{"LOW", 1}}).particulars->bill.shipping->tax_percent == "7");
}

}  // namespace
}  // namespace bv::commerce::trade
