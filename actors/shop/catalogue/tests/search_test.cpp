// covers: actors/shop/catalogue/search/conditions.cpp actors/shop/catalogue/search/find.cpp actors/shop/catalogue/search/index.cpp
// covers: actors/shop/catalogue/search/search_catalogue.cpp actors/shop/catalogue/search/tally.cpp
// covers: actors/shop/catalogue/views/articles.cpp actors/shop/catalogue/views/listings.cpp
#include <rapidcheck.h>

#include <set>

#include "actors/shop/catalogue/catalogue.hpp"
#include "actors/shop/catalogue/views/views.hpp"
#include "actors/shop/commerce/contracts/offers.hpp"
#include "actors/shop/commerce/contracts/sale.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/common/category.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace bv::catalogue::browse {
namespace {

namespace product = commerce::product;
using product::attribute_type;

/// One search that lives on while products change. A product's id is its SKU.
struct shop {
  void see(const std::string& id, const product::event& happened) {
    const auto shard = static_cast<std::uint16_t>(id.back() % 3);
    REQUIRE(listings->apply({storage::shard_id{shard}, storage::event_offset{++offsets[shard]},
                             entity_key::trusted("default", "product", id), 0, 0, product::contract::encode(happened)},
                            *rows));
  }
  void add(const std::string& id, const std::string& name, const std::string& category, std::int64_t price,
           product::details more = {}) {
    see(id, product::created{id, id, name, "", category, {price, "USD"}, 1, test::start, std::move(more)});
    known.put("stock_view", commerce::stock_key("default", id),
              encode(commerce::stock_view::stock_row{.product_id = id, .available = price % 2}));
  }

  template <class Answer>
  result<Answer> ask(const runtime::query_handler& handler, const auto& query,
                     std::string_view tenant = "default") const {
    BV_ASSIGN(const auto data, handler.answer(encode(query), {{}, now, &known}, tenant));
    Answer answer;
    BV_TRY(decode(data, answer));
    return answer;
  }
  search_page find(const search_catalogue& query) const { return ask<search_page>(*search, query).value(); }
  /// Of all pages.
  std::string skus(search_catalogue query) const {
    std::string all;
    do {
      const auto page = find(query);
      for (const auto& one : page.items) all += one.sku + " ";
      query.cursor = page.next_cursor;
    } while (query.cursor);
    return all;
  }

  std::unique_ptr<runtime::projection> listings = make_listings();
  std::shared_ptr<test::memory_rows> rows = std::make_shared<test::memory_rows>();
  std::unique_ptr<runtime::query_handler> search = make_search_catalogue(rows);
  std::uint64_t offsets[3] = {};
  test::known_facts known;
  timestamp now = test::start;
};

product::details variant(const std::string& family, const std::string& size, const std::string& colour) {
  return {.family = family, .options = {{{"size", size}, {"colour", colour}}}};
}

shop small_shop() {
  shop made;
  made.add("S1", "Shirt", "Clothes > Tops", 21, variant("S", "M", "blue"));
  made.add("S2", "Shirt", "Clothes > Tops", 20, variant("S", "L", "blue"));
  made.add("S3", "Shirt", "clothes>tops", 25, variant("S", "L", "red"));
  made.add("K1", "Kettle", "Kitchen", 60,
           {.attributes = {{{"Colour", "Red"}, {"litres", "1.5", attribute_type::number}}},
            .prices = {{{55, "EUR"}}},
            .translations = {{{"de", "Wasserkocher"}}}});
  made.add("M1", "Mug", "Kitchen", 9, {.attributes = {{{"litres", "0.35", attribute_type::number}}}});
  return made;
}

std::vector<facet_value> values_of(const search_page& page, std::string_view name) {
  const auto found = std::ranges::find(page.facets, name, &facet::name);
  return found == page.facets.end() ? std::vector<facet_value>{} : found->values;
}

}  // namespace

TEST_CASE("search: a family is found once, and counted once in each category and facet") {
  const auto made = small_shop();
  CHECK(made.skus({.sort = search_sort::price, .limit = 1}) == "M1 S2 K1 ");
  const auto page = made.find({.limit = 0});
  CHECK(page.total == 3);
  CHECK_FALSE(page.next_cursor);
  REQUIRE(page.categories.size() == 3);
  CHECK(common::category_key(page.categories[1].path) == "clothes>tops");
  CHECK(page.categories[1].count == 1);
  CHECK(page.categories[2] == category_count{"Kitchen", "Kitchen", 0, 2});
  CHECK(values_of(page, "size") == std::vector<facet_value>{{"L", 1}, {"M", 1}});
  CHECK(std::ranges::find(page.facets, "litres", &facet::name)->span == span{"0.35", "1.5"});
  CHECK(std::pair(page.lowest_price, page.highest_price) == std::pair<std::int64_t, std::int64_t>(9, 60));
}

TEST_CASE("search: filters hold for one variant, of one name any of them, and numbers have ranges") {
  const auto made = small_shop();
  CHECK(made.skus({.filter = {{"COLOUR:red"}}}) == "K1 S3 ");
  CHECK(made.skus({.filter = {{"colour:red", "size:M"}}}) == "");
  CHECK(made.skus({.filter = {{"colour:red", "colour:blue", "size:M"}}}) == "S1 ");
  CHECK(made.skus({.filter = {{"litres:..1"}}}) == "M1 ");
  CHECK(made.skus({.filter = {{"litres:1.50"}}}) == "K1 ");
  CHECK(made.skus({.filter = {{"weight:1"}}}) == "");
  CHECK(made.ask<search_page>(*made.search, search_catalogue{.filter = {{"red"}}}).error().code == "filter_invalid");
  CHECK(made.ask<search_page>(*made.search, search_catalogue{.sort = search_sort::price,
                                                             .cursor = made.find({.limit = 1}).next_cursor})
            .error()
            .code == "cursor_invalid");
  CHECK(made.ask<search_page>(*made.search, search_catalogue{}, "acme")->total == 0);
}

TEST_CASE("search: it finds, sorts and shows in the language and currency that are asked for") {
  const auto made = small_shop();
  CHECK(made.skus({.language = "de-AT"}) == "M1 S1 K1 ");
  CHECK(made.skus({.text = "wasser"}) == "K1 ");
  const auto page = made.find({.currency = "EUR", .language = "de"});
  REQUIRE(page.items.size() == 1);
  CHECK(page.items[0].name == "Wasserkocher");
  CHECK(page.items[0].price == common::money{55, "EUR"});
}

TEST_CASE("search: a draft is nowhere but in the staff's list, nor is a product before its date") {
  auto made = small_shop();
  auto draft = variant("S", "XL", "green"), later = variant("S", "XS", "pink");
  draft.publication = {true};
  later.publication = {false, test::start + duration{1}};
  made.add("S4", "Shirt", "Secret", 1, draft);
  made.add("S5", "Shirt", "Secret", 1, later);
  const auto page_of = [&](const char* sku) {
    return made.ask<article_page>(*make_get_article(made.rows), get_article{sku});
  };
  CHECK(made.find({}) == small_shop().find({}));
  CHECK(page_of("S4").error().code == "product_unknown");
  CHECK(page_of("S5").error().code == "product_unknown");
  const auto variants = page_of("S1")->variants;
  REQUIRE(variants.size() == 3);
  CHECK((variants[0].in_stock && !variants[1].in_stock));
  CHECK(made.ask<entry_page>(*make_list_entries(made.rows), list_entries{true})->items.size() == 2);
  made.now = test::start + duration{1};
  CHECK(made.skus({.category = "secret"}) == "S5 ");
  CHECK(page_of("S1")->variants.size() == 4);
}

TEST_CASE("search: it sorts and filters by the sale price while the sale runs") {
  auto made = small_shop();
  const commerce::sale::plan plan{"K1", {5, "USD"}, test::start, test::start + duration{1}};
  REQUIRE(made.listings->apply(
      {{},
       {},
       entity_key::trusted("default", "sale", "k"),
       0,
       0,
       commerce::sale::contract::encode(commerce::sale::event(commerce::sale::scheduled{"k", plan}))},
      *made.rows));
  made.known.put("offers", "s/default/K1", encode(commerce::offers::sales{{{"k", plan, 0}}}));
  CHECK(made.skus({.sort = search_sort::price, .limit = 1}) == "K1 M1 S2 ");
  CHECK(made.skus({.max_price = 8}) == "K1 ");
  CHECK(made.find({}).lowest_price == 5);
  CHECK(made.skus({.max_price = 8, .currency = "EUR"}) == "");
  made.now = plan.until;
  CHECK(made.skus({.sort = search_sort::price}) == "M1 S2 K1 ");
}

TEST_CASE("search: a family is shown by a variant that is in stock, or names one") {
  shop made;
  made.add("T1", "Tee", "c", 20, variant("T", "S", "blue"));
  made.add("T2", "Tee", "c", 23, variant("T", "M", "red"));
  CHECK(made.skus({}) == "T2 ");
  CHECK(made.skus({.sort = search_sort::created_at}) == "T2 ");
  const auto cheapest = made.find({.sort = search_sort::price}).items.at(0);
  CHECK((cheapest.sku == "T1" && cheapest.available_sku == "T2"));
  const auto blue = made.find({.filter = {{"colour:blue"}}}).items.at(0);
  CHECK((blue.sku == "T1" && !blue.available_sku));
}

TEST_CASE("search: it finds parts of Chinese text and of compound words, and other spellings") {
  shop made;
  made.add("A1", "香港罗汉果", "c", 1);
  made.add("A2", "Kaffeetasse Müller", "c", 1);
  made.add("A3", "T-Shirt", "c", 1);
  for (const auto& [text, sku] : {std::pair{"罗汉果", "A1 "}, {"tasse", "A2 "}, {"Mueller", "A2 "}, {"tshirt", "A3 "}})
    CHECK(made.skus({.text = text}) == sku);
}

TEST_CASE("search: pages of more products than are kept between two sortings") {
  shop made;
  std::string expected;
  for (int i = 700; i > 0; --i) made.add(std::to_string(i), "Thing", "c", i);
  for (int i = 1; i <= 700; ++i) expected += std::to_string(i) + " ";
  CHECK(made.skus({.sort = search_sort::price, .limit = 100}) == expected);
}

TEST_CASE("search: while products change and go, it answers as looking at each of them does") {
  CHECK(rc::check([] {
    struct thing {
      std::string family, category, size, colour;
      std::int64_t price;
    };
    const auto any = [](auto... of) { return *rc::gen::element<std::string>(of...); };
    shop made;
    std::map<std::string, thing> all;
    for (int step = *rc::gen::inRange(0, 60); step > 0; --step) {
      const auto id = std::to_string(*rc::gen::inRange(0, 10));
      const thing one{any("A", "B", "C", "F" + id), any("a", "a>b", "ab"), any("M", "L"), any("red", "blue"),
                      *rc::gen::inRange(1, 5)};
      all[id] = one;
      made.add(id, one.colour + " thing", one.category, one.price, variant(one.family, one.size, one.colour));
      if (*rc::gen::inRange(0, 5) == 0 && all.erase(id)) made.see(id, product::removed{id, id, test::start});

      const auto text = any("", "thing", "re things"), category = any("", "a", "ab"), size = any("M", "L");
      const auto most = *rc::gen::inRange(2, 5);
      const search_catalogue query{text, category,           {{"size:" + size}}, 0, most, {},
                                   {},   search_sort::price, search_order::desc, 2};
      std::map<std::string, std::pair<std::int64_t, std::string>> dearest;
      std::map<std::string, std::set<std::string>> families;  // by size and colour
      for (const auto& [sku, other] : all) {
        if (other.price > most || !common::is_in_category(other.category, category) ||
            (text[0] == 'r' && other.colour != "red"))
          continue;
        families[other.size].insert(other.family);
        if (other.size != size) continue;
        families[other.colour].insert(other.family);
        dearest[other.family] = std::max(dearest[other.family], {other.price, sku});
      }
      std::set<std::pair<std::int64_t, std::string>> in_order;
      for (const auto& [family, first] : dearest) in_order.insert(first);
      std::string expected;
      for (const auto& [price, sku] : in_order) expected.insert(0, sku + " ");
      RC_ASSERT(made.skus(query) == expected);
      for (const auto& counted : made.find(query).facets)
        for (const auto& [value, count] : counted.values) RC_ASSERT(count == std::exchange(families[value], {}).size());
      for (const auto& [value, left] : families) RC_ASSERT(left.empty());
    }
  }));
}

}  // namespace bv::catalogue::browse
