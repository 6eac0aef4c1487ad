#include "actors/shop/commerce/contracts/product.hpp"

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/common/money.hpp"

namespace bv::commerce::product {
namespace {

using namespace bv::test;
using common::money;
using namespace std::chrono_literals;

struct product_story : scenario<contract> {
  product_story() : scenario(make_product(), "product", "p-1") {}
};

const money price{12'50, "USD"};
const create mug{"MUG-1", "Enamel mug", "Holds 350 ml.", "kitchen", price, 100};
const created mug_created{"p-1", "MUG-1", "Enamel mug", "Holds 350 ml.", "kitchen", price, 100, start};

create priced(std::int64_t minor) {
  auto wish = mug;
  wish.price.minor = minor;
  return wish;
}

}  // namespace

TEST_CASE("product: creating it tells what it is and how much of it there is") {
  product_story story;
  story.when(mug).then({mug_created});
  CHECK(story.now_held() ==
        state{"p-1", "MUG-1", "Enamel mug", "Holds 350 ml.", "kitchen", price, start, start, false});
}

TEST_CASE("product: an id is given once") {
  product_story story;
  story.given({mug_created}).when(mug).rejected("product_exists");
}

TEST_CASE("product: a SKU that is on sale is taken") {
  product_story story;
  stock_view::stock_row row{"MUG-1", "p-0", "Other mug", price, 5, 0, 0, false, true};
  story.facts().put("stock_view", stock_key("default", "MUG-1"), encode(row));
  story.when(mug).rejected("sku_taken");
  row.on_sale = false;
  story.facts().put("stock_view", stock_key("default", "MUG-1"), encode(row));
  story.when(mug).then({mug_created});
}

TEST_CASE("product: a price is above 0 and at most a million") {
  product_story story;
  story.when(priced(0)).rejected("price_out_of_range", error_kind::invalid);
  story.when(priced(-1)).rejected("price_out_of_range", error_kind::invalid);
  story.when(priced(1'000'000'01)).rejected("price_out_of_range", error_kind::invalid);
  story.given({mug_created});
  story.when(update{{}, {}, {}, money{0, "USD"}}).rejected("price_out_of_range", error_kind::invalid);
}

TEST_CASE("product: a draft may have the price 0, but cannot be published with it") {
  product_story story;
  auto wish = priced(0);
  wish.details = {.publication = {{true}}};
  story.when(wish);
  CHECK(story.now_held().price == money{0, "USD"});
  const details published{.publication = {{false}}};
  story.when(update{.details = published}).rejected("price_out_of_range", error_kind::invalid);
  story.when(update{.price = price, .details = published});
  CHECK_FALSE(story.now_held().details);
}

TEST_CASE("product: a compare-at price is in the currency of the price, and ends with that currency") {
  product_story story;
  story.given({mug_created});
  story.when(update{.details = {{.compare_at_price = {{20'00, "EUR"}}}}})
      .rejected("details_invalid", error_kind::invalid);
  story.when(update{.details = {{.compare_at_price = {{20'00, "USD"}}}}});
  CHECK(story.now_held().details == details{.compare_at_price = {{20'00, "USD"}}});
  story.when(update{.price = {{9'00, "EUR"}}});
  CHECK_FALSE(story.now_held().details);
}

TEST_CASE("product: its price is in a currency that there is, as people write it") {
  product_story story;
  auto wish = mug;
  wish.price = {980, "JPY"};
  story.when(wish);
  CHECK(story.now_held().price == money{980, "JPY"});
  story.when(update{{}, {}, {}, money{10'00, "XYZ"}}).rejected("currency_unknown", error_kind::invalid);
  wish.price.currency = "EUX";
  product_story other;
  other.when(wish).rejected("currency_unknown", error_kind::invalid);
}

TEST_CASE("product: an update changes what it names and says how the product then is") {
  product_story story;
  story.given({mug_created}).at(start + 1h).when(update{{}, {}, {}, money{13'00, "USD"}});
  story.then({updated{"p-1", "MUG-1", "Enamel mug", "Holds 350 ml.", "kitchen", {13'00, "USD"}, start + 1h}});
  story.when(update{"Mug", "", "gifts", {}});
  story.then({updated{"p-1", "MUG-1", "Mug", "", "gifts", {13'00, "USD"}, start + 1h}});
  CHECK(story.now_held().created_at == start);
  CHECK(story.now_held().updated_at == start + 1h);
}

TEST_CASE("product: an update that changes nothing has no effect") {
  product_story story;
  story.given({mug_created});
  story.when(update{}).without_effect();
  story.when(update{"Enamel mug", {}, {}, price}).without_effect();
}

TEST_CASE("product: of its details only what is given changes, and what is empty goes") {
  product_story story;
  const auto change = [&](details given) {
    story.when(update{.details = std::move(given)});
    return story.now_held().details;
  };
  story.given({mug_created});
  change({.family = "MUG",
          .options = {{{"size", "M"}, {"colour", "blue"}}},
          .translations = {{{"de", "Becher", "Hält."}}}});
  CHECK(change({.options = {{{"size", ""}, {"lid", "cork"}}}, .translations = {{{"de", "Tasse"}}}}) ==
        details{.family = "MUG",
                .options = {{{"colour", "blue"}, {"lid", "cork"}}},
                .translations = {{{"de", "Tasse", "Hält."}}}});
  story.when(update{.details = details{.family = "MUG", .weight = weight{0}}}).without_effect();
  CHECK_FALSE(change({.family = "", .options = std::vector<option>{}, .translations = {{{"de", "", ""}}}}));
}

TEST_CASE("product: details that make no sense are refused") {
  product_story story;
  const auto refused = [&](details given, const char* code = "details_invalid") {
    story.when(update{.details = std::move(given)}).rejected(code, error_kind::invalid);
  };
  story.given({mug_created});
  refused({.options = {{{"size", "M"}, {"Size", "L"}}}});
  for (const auto* number : {"1,5", "1.", "-", "1e3", "1234567890123456"})
    refused({.attributes = {{{"litres", number, attribute_type::number}}}});
  refused({.attributes = {{{"lid", "perhaps", attribute_type::yes_no}}}});
  refused({.prices = {{{11'00, "USD"}}}});
  refused({.prices = {{{-1, "EUR"}}}}, "price_out_of_range");
  refused({.pictures = {{"../front"}}});
  for (char name = 'a'; name < 'k'; ++name) story.when(update{.details = details{.options = {{{{name}, "x"}}}}});
  refused({.options = {{{"eleventh", "x"}}}});
}

TEST_CASE("product: an entry creates it if it is whole, and changes it from then on") {
  product_story story;
  story.when(entry{.sku = "MUG-1", .name = "Mug", .price = price}).rejected("product_incomplete", error_kind::invalid);
  const entry whole{"MUG-1", "Enamel mug", "Holds 350 ml.", "kitchen", price, 100};
  story.when(whole).then({mug_created});
  story.when(whole).without_effect();
  story.when(entry{.sku = "MUG-1", .name = "Mug"})
      .then({updated{"p-1", "MUG-1", "Mug", "Holds 350 ml.", "kitchen", price, start}});
  story.when(entry{"PAN-1", "Pan", "", "kitchen", price}).rejected("product_exists");
}

TEST_CASE("product: what was never created can't be changed, and need not be removed") {
  product_story story;
  story.when(update{"Mug", {}, {}, {}}).rejected("product_unknown", error_kind::not_found);
  story.when(product::remove{}).without_effect();
}

TEST_CASE("product: a removed one is gone for good") {
  product_story story;
  story.given({mug_created}).when(product::remove{}).then({removed{"p-1", "MUG-1", start}});
  CHECK(story.now_held().removed);
  story.when(product::remove{}).without_effect();
  story.when(update{"Mug", {}, {}, {}}).rejected("product_unknown", error_kind::not_found);
  story.when(mug).rejected("product_removed");
}

}  // namespace bv::commerce::product
