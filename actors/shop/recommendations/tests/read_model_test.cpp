// covers: actors/shop/recommendations/domain.cpp actors/shop/recommendations/sim/*.cpp
#include <rapidcheck.h>

#include <algorithm>
#include <bitvelocity/testing.hpp>

#include "actors/shop/catalogue/views/views.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"
#include "actors/shop/recommendations/views/order_log.hpp"
#include "actors/shop/recommendations/views/query.hpp"
#include "base/text/split.hpp"
#include "protocols/identity/contracts/issuer.hpp"
#include "protocols/identity/contracts/person.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace bv::recommendations {
namespace {

using namespace std::chrono_literals;

/// The read model and its query. A product's ID is its SKU.
struct logged_shop {
  explicit logged_shop(log_limits limits = {}) : model{make_order_log(limits)} {
    for (const auto* sku : {"PEN", "INK", "MUG", "TEA"}) offer(sku);
  }

  void offer(const std::string& sku, std::int64_t units = 1, commerce::product::details details = {}) {
    catalogue::listing row{};
    row.product.id = row.product.sku = sku;
    row.product.price = {100, "USD"};
    row.product.details = std::move(details);
    known.put(std::string(catalogue::listings_name), catalogue::listing_key("default", sku), encode(row));
    known.put(std::string(commerce::stock_view_name), commerce::stock_key("default", sku),
              encode(commerce::stock_view::stock_row{.product_id = sku, .available = units}));
  }

  void see(const std::string& id, const commerce::order::event& event) {
    model.see<commerce::order::contract>("order", id, event);
  }
  std::string place(const std::string& customer, std::string_view skus) {
    commerce::order::placed event{};
    event.id = "o" + std::to_string(++orders);
    event.customer = customer;
    for (const auto& sku : split(skus, ' ')) event.lines.put(commerce::line{.sku = sku});
    see(event.id, event);
    return event.id;
  }
  std::string buy(const std::string& customer, std::string_view skus) {
    auto id = place(customer, skus);
    see(id, commerce::order::paid{});
    return id;
  }
  void erase(const std::string& principal, const std::string& tenant = "default") {
    model.see<identity::issuer::contract>("bv_issuer", "main", identity::issuer::key_destroyed{tenant, principal});
  }

  /// Each SKU with the initial of its reason.
  [[nodiscard]] std::string list(const lists::get_bv_recommendations& query = {}, const std::string& principal = "x",
                                 std::string_view tenant = "default") const {
    runtime::asking from{{.principal = principal}, test::start, &known};
    from.grants = [&](std::string_view) { return reads_orders; };
    lists::bv_recommendations response;
    REQUIRE(decode(handler->answer(encode(query), from, tenant).value(), response));
    std::vector<std::string> entries;
    entries.reserve(response.items.size());
    for (const auto& item : response.items) entries.push_back(item.article.sku + ":" + to_string(item.reason).front());
    return join(entries, " ");
  }

  [[nodiscard]] bool stores(std::string_view text) const {
    return std::ranges::any_of(model.rows->all(),
                               [&](const auto& row) { return (row.first + row.second).find(text) != bytes::npos; });
  }

  test::read_model model;
  std::unique_ptr<runtime::query_handler> handler = make_get_recommendations(model.rows);
  test::known_facts known;
  bool reads_orders = true;
  int orders = 0;
};

lists::get_bv_recommendations with_sku(const std::string& sku) { return {.sku = std::vector{sku}}; }

TEST_CASE("recommendations: an order counts from its payment until it is cancelled or refunded, in its tenant only") {
  logged_shop shop;
  CHECK(shop.list().empty());
  const auto late = shop.place("ada", "PEN INK");
  const auto other = shop.buy("bob", "PEN INK");
  CHECK(shop.list(with_sku("PEN")) == "INK:p");
  shop.see(late, commerce::order::paid{});
  CHECK(shop.list(with_sku("PEN")) == "INK:t");
  CHECK(shop.list({}, "x", "other").empty());
  shop.see(late, commerce::order::cancelled{});
  CHECK(shop.list(with_sku("PEN")) == "INK:p");
  shop.see(other, commerce::order::refunded{});
  CHECK(shop.list().empty());
}

TEST_CASE("recommendations: only published products in stock are listed, and one variant of another family") {
  logged_shop shop;
  for (const auto* customer : {"ada", "bob"}) shop.buy(customer, "PEN PEN-2 INK MUG MUG-2 TEA DRAFT LATER REMOVED");
  for (const auto* sku : {"PEN", "PEN-2"}) shop.offer(sku, 1, {.family = "PENS"});
  for (const auto* sku : {"MUG", "MUG-2"}) shop.offer(sku, 1, {.family = "MUGS"});
  shop.offer("DRAFT", 1, {.publication = commerce::product::publication{.draft = true}});
  shop.offer("LATER", 1, {.publication = commerce::product::publication{.from = test::start + 1s}});
  auto query = with_sku("PEN");
  CHECK(shop.list(query) == "INK:t MUG:t TEA:t");
  shop.offer("INK", 0);
  shop.offer("MUG", 0, {.family = "MUGS"});
  query.limit = 1;
  CHECK(shop.list(query) == "MUG-2:t");
  query.currency = "EUR";
  CHECK(shop.list(query).empty());
}

TEST_CASE("recommendations: a history includes former guests, needs order:read, and ends with an erasure") {
  logged_shop shop(log_limits{.page_bytes = 40});
  shop.buy("guest-1", "TEA");
  shop.buy("zora", "TEA PEN");
  shop.buy("zora-2", "MUG");
  shop.model.see<identity::person::contract>("bv_person", "zora", identity::person::guest_joined{"guest-1", "zora"});
  shop.erase("zora", "other");
  CHECK(shop.list({}, "zora") == "TEA:a MUG:p");
  shop.reads_orders = false;
  CHECK(shop.list({}, "zora") == "TEA:p MUG:p PEN:p");
  shop.reads_orders = true;
  for (const auto* principal : {"guest-1", "zora"}) shop.erase(principal);
  CHECK(shop.list({}, "zora") == "MUG:p");
  for (const auto* text : {"guest-1", "zora ", "g/zora", "TEA", "PEN"}) CHECK_FALSE(shop.stores(text));
}

TEST_CASE("recommendations: the log keeps a bounded number of pages and of lines per order") {
  logged_shop shop(log_limits{.page_bytes = 100, .closed_pages = 2});
  std::string many;
  for (int i = 0; i < 500; ++i) many += "S" + std::to_string(i) + " ";
  shop.buy("ada", "PEN " + many);
  CHECK(shop.list() == "PEN:p");
  CHECK(shop.stores("S98\n"));
  CHECK_FALSE(shop.stores("S99"));
  for (int i = 0; i < 30; ++i) shop.buy("bob", "MUG");
  CHECK(shop.list() == "MUG:p");
  CHECK(shop.model.rows->all().size() == 3);
}

TEST_CASE("recommendations: an index that has followed the log equals a new one") {
  CHECK(rc::check([](const std::vector<std::uint16_t>& steps) {
    constexpr const char* baskets[] = {"PEN INK", "MUG TEA", "TEA", "PEN MUG TEA"};
    logged_shop shop(log_limits{.page_bytes = 50, .closed_pages = 3});
    for (const int step : steps) {
      const auto customer = "c" + std::to_string(step / 8 % 3);
      const auto recent = "o" + std::to_string(std::max(shop.orders - step / 8 % 6, 0));
      switch (step % 8) {
        case 0: shop.place(customer, baskets[step / 24 % 4]); break;
        case 1: shop.see(recent, commerce::order::paid{}); break;
        case 2: shop.see(recent, commerce::order::cancelled{}); break;
        case 3: shop.erase(customer); break;
        case 4: static_cast<void>(shop.list()); break;
        default: shop.buy(customer, baskets[step / 24 % 4]);
      }
    }
    const auto all_lists = [&] { return shop.list() + shop.list({}, "c0") + shop.list(with_sku("TEA")); };
    const auto followed = all_lists();
    shop.handler = make_get_recommendations(shop.model.rows);
    RC_ASSERT(followed == all_lists());
  }));
}

}  // namespace
}  // namespace bv::recommendations
