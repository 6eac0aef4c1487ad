// covers: actors/shop/analytics/domain.cpp actors/shop/analytics/sim/playbook.cpp actors/shop/analytics/sim/mutants.cpp
#include "actors/shop/analytics/views/live_sales.hpp"

#include <doctest/doctest.h>

#include <bitvelocity/memory_view.hpp>

#include "actors/domains.hpp"
#include "actors/shop/analytics/contracts/bv_analytics.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"

namespace bv::analytics {
namespace {

using namespace std::chrono_literals;
using bv_analytics::bv_sales_period;

struct sales_fixture {
  memory_view model{live_sales()};
  timestamp now = *parse_rfc3339("2027-03-10T12:30:30Z");

  void add_item(std::string_view cart_id, bool opens_cart, std::string_view principal = "ada") {
    commerce::cart::item_added evt{};
    evt.opens_cart = opens_cart;
    REQUIRE(model.apply<commerce::cart::contract>(cart_id, evt, now, principal));
  }

  void buy(duration ago, const common::money& amount) {
    REQUIRE(model.apply<commerce::order::contract>("o", commerce::order::placed{}, now - ago));
    REQUIRE(model.apply<commerce::payment::contract>("o", commerce::payment::captured{amount, now - ago}, now - ago));
  }

  [[nodiscard]] bv_analytics::bv_live_sales sales(bv_sales_period period = bv_sales_period::hour) const {
    return model.query<bv_analytics::bv_live_sales>(bv_analytics::get_bv_live_sales{period}, {.now = now}).value();
  }
};

}  // namespace

TEST_CASE("live sales: a cart counts each time that it gets its first item") {
  sales_fixture shop;
  for (const bool opens_cart : {true, false, false, true}) shop.add_item("ada", opens_cart);
  CHECK(shop.sales().total.carts == 2);
}

TEST_CASE("live sales: a first cart of an earlier release counts, but neither a merged cart nor a probe") {
  sales_fixture shop;
  shop.add_item("merged", false, "");
  shop.add_item("bv-probe-eu", true);
  CHECK(shop.sales().total.carts == 0);
  shop.add_item("old", false);
  CHECK(shop.sales().total.carts == 1);
}

TEST_CASE("live sales: payments are summed by currency, in their minute") {
  sales_fixture shop;
  shop.buy(5min, {1000, "USD"});
  shop.buy(0s, {250, "USD"});
  shop.buy(0s, {700, "EUR"});
  REQUIRE(shop.model.apply<commerce::order::contract>("declined", commerce::order::placed{}, shop.now));
  const auto sales = shop.sales();
  CHECK(sales.time_zone == "UTC");
  CHECK(sales.total.checkouts == 4);
  CHECK(sales.total.payments == 3);
  const std::vector<common::money> paid{{700, "EUR"}, {1250, "USD"}};
  CHECK(sales.total.paid == paid);
  REQUIRE(sales.windows.size() == 60);
  CHECK(sales.windows[54].payments == 1);
  CHECK(sales.windows[59].payments == 2);
  CHECK(to_rfc3339(sales.total.until) == "2027-03-10T12:31:00Z");
}

TEST_CASE("live sales: each period ends now, and reads only the panes that have events") {
  sales_fixture shop;
  for (const auto ago : {24h * 30, 24h * 29, 24h * 6, 23h, 1h, 0h}) shop.buy(ago, {100, "USD"});
  CHECK(shop.sales(bv_sales_period::hour).total.payments == 1);
  CHECK(shop.sales(bv_sales_period::day).total.payments == 3);
  CHECK(shop.sales(bv_sales_period::week).total.payments == 4);
  const auto read_before = shop.model.rows_read();
  CHECK(shop.sales(bv_sales_period::month).total.payments == 5);
  CHECK(shop.model.rows_read() - read_before == 5);
}

TEST_CASE("live sales: no other read model is exempt from the simulator's comparison with a rebuild") {
  const auto hosted = all_domains();
  for (const auto& built_in : *hosted)
    for (const auto& model : built_in.views)
      CHECK_MESSAGE(model.rules->loses_dropped_events() == (model.rules->name() == "bv_analytics"),
                    model.rules->name());
}

}  // namespace bv::analytics
