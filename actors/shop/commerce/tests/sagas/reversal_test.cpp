// covers: actors/shop/commerce/sagas/reactions.cpp
// covers: sagas/engine/reaction.cpp
#include <doctest/doctest.h>

#include "actors/shop/commerce/contracts/checkout.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/tests/sagas/shop_world.hpp"

namespace bv::commerce_sagas::testing {
namespace {

using namespace std::chrono_literals;
using sagas::testing::reaction;
using sagas::testing::seen_call;
namespace orders = commerce::order;
namespace payments = commerce::payment;
namespace run = bv::sagas::run;

/// Ann has bought two mugs for 25 USD.
void ann_bought(shop_world& shop) {
  shop.stock("MUG", 10);
  shop.check_out("ann", "O1", {{"MUG", 2}});
  shop.sagas.run_for(5s);
  REQUIRE(shop.order("O1").status == orders::status::paid);
}

TEST_CASE("cancel: a paid order that has not left gives goods and money back") {
  shop_world shop;
  ann_bought(shop);
  REQUIRE(shop.tell<orders::contract>("O1", orders::request_cancellation{"too dear"}, "ann"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == orders::status::cancelled);
  CHECK(shop.order("O1").reason == "too dear");
  CHECK(shop.shelf("MUG").available == 10);
  CHECK(shop.shelf("MUG").sold == 0);
  CHECK(shop.payment("O1").status == payments::status::refunded);
  CHECK(shop.books().given_back == 25'00);
}

TEST_CASE("cancel: a checkout that came to nothing brings nothing to the shelf but what it held") {
  shop_world shop;
  ann_bought(shop);
  shop.check_out("bob", "O2~hang", {{"MUG", 2}});
  shop.sagas.run_for(1s);
  REQUIRE(shop.tell<orders::contract>("O2~hang", orders::request_cancellation{"too slow"}, "bob"));
  shop.sagas.run_for(1min);
  CHECK(shop.order("O2~hang").status == orders::status::cancelled);
  CHECK(shop.shelf("MUG").available == 8);
  CHECK(shop.shelf("MUG").reserved == 0);
  CHECK(shop.shelf("MUG").sold == 2);
}

TEST_CASE("refund: what has arrived goes back for the whole price, when the merchant accepts it") {
  shop_world shop;
  ann_bought(shop);
  REQUIRE(shop.tell<orders::contract>("O1", orders::ship{}));
  REQUIRE(shop.tell<orders::contract>("O1", orders::deliver{}));
  REQUIRE(shop.tell<orders::contract>("O1", orders::request_refund{}, "ann"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == orders::status::delivered);
  CHECK(shop.books().given_back == 0);
  REQUIRE(shop.tell<orders::contract>("O1", orders::accept_refund{.everything = true, .restock = true}, "staff"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == orders::status::refunded);
  CHECK(shop.order("O1").reason == "returned");
  CHECK(shop.shelf("MUG").available == 10);
  CHECK(shop.shelf("MUG").sold == 0);
  CHECK(shop.payment("O1").status == payments::status::refunded);
  CHECK(shop.books().taken == 25'00);
  CHECK(shop.books().given_back == 25'00);
}

TEST_CASE("refund: a parcel on its way is refunded and not sold twice; when it comes back it can be sold") {
  shop_world shop;
  ann_bought(shop);
  REQUIRE(shop.tell<orders::contract>("O1", orders::ship{}));
  REQUIRE(shop.tell<payments::contract>("O1", payments::make_refund{"R1", {}, "lost"}, "clerk"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == orders::status::refunded);
  CHECK(shop.shelf("MUG").available == 8);
  REQUIRE(shop.tell<orders::contract>("O1", orders::take_back{orders::unit_list{{"MUG", 2}}}, "staff"));
  shop.sagas.run_for(5s);
  CHECK(shop.shelf("MUG").available == 10);
}

TEST_CASE("refund: all of it by hand, and the order does not ship; its goods can be sold again") {
  shop_world shop;
  ann_bought(shop);
  REQUIRE(shop.tell<payments::contract>("O1", payments::make_refund{"R1", {}, "mistake"}, "clerk"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == orders::status::refunded);
  CHECK_FALSE(shop.tell<orders::contract>("O1", orders::ship{}));
  CHECK(shop.shelf("MUG").available == 10);
  CHECK(shop.books().given_back == 25'00);
}

TEST_CASE("refund: one line of an order that has not left comes back, and cancelling brings the rest") {
  shop_world shop;
  ann_bought(shop);
  REQUIRE(shop.tell<orders::contract>("O1", orders::accept_refund{.lines = orders::unit_list{{"MUG", 1}}}, "staff"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == orders::status::paid);
  CHECK(shop.shelf("MUG").available == 9);
  CHECK(shop.books().given_back == 12'50);
  REQUIRE(shop.tell<orders::contract>("O1", orders::request_cancellation{}, "ann"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == orders::status::cancelled);
  CHECK(shop.shelf("MUG").available == 10);
  CHECK(shop.books().given_back == 25'00);
}

TEST_CASE("refund: what the payment can't give back is not given, and the order goes on") {
  shop_world shop;
  ann_bought(shop);
  REQUIRE(shop.tell<payments::contract>("O1", payments::make_refund{"R1", common::money{20'00, "USD"}, {}}, "clerk"));
  REQUIRE(shop.tell<orders::contract>("O1", orders::accept_refund{.lines = orders::unit_list{{"MUG", 1}}}, "staff"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").request == orders::request::none);
  CHECK(shop.order("O1").refunded->minor == 20'00);
  CHECK(shop.books().given_back == 20'00);
  CHECK(shop.shelf("MUG").available == 8);
}

/// A saga that the released build began, and that this one ends.
TEST_CASE("refund: one that was begun before merchants decided ends as it did") {
  shop_world shop;
  ann_bought(shop);
  const auto state = shop.order("O1");
  run::start begun{.definition = "refund-order",
                   .version = 1,
                   .input = encode(reversal{"O1", "O1", state.lines, state.total, "broken"})};
  REQUIRE(shop.sagas.tell("refund-order-O1~1", begun, "old"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == orders::status::refunded);
  CHECK(shop.order("O1").reason == "broken");
  CHECK(shop.shelf("MUG").available == 10);
  CHECK(shop.payment("O1").status == payments::status::refunded);
  CHECK(shop.books().given_back == 25'00);
}

TEST_CASE("refund: a processor that is down for minutes pays in the end, once") {
  shop_world shop;
  ann_bought(shop);
  // The breaker and the retries stand between; the aggregates are slow to be reached as well.
  int failures = 0;
  shop.interfere = [&](const seen_call&) -> std::optional<reaction> {
    if (++failures > 12) return std::nullopt;
    return reaction::fail();
  };
  REQUIRE(shop.tell<orders::contract>("O1", orders::request_refund{"broken"}, "ann"));
  shop.sagas.run_for(20min);  // twelve pauses that double up to five minutes
  CHECK(shop.order("O1").status == orders::status::refunded);
  CHECK(shop.books().given_back == 25'00);
  CHECK(shop.shelf("MUG").available == 10);
}

TEST_CASE("refund: one that was made by hand on a payment is paid out") {
  shop_world shop;
  ann_bought(shop);
  REQUIRE(shop.tell<payments::contract>("O1", payments::make_refund{"R1", common::money{5'00, "USD"}, {}}));
  REQUIRE(shop.tell<payments::contract>("O1", payments::make_refund{"R2", common::money{1'00, "USD"}, {}}));
  shop.sagas.run_for(5s);
  CHECK(shop.books().given_back == 6'00);
  REQUIRE(shop.tell<orders::contract>("O1", orders::request_refund{"broken"}, "ann"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == orders::status::refunded);
  CHECK(shop.books().given_back == 25'00);
  CHECK(shop.payment("O1").refunded->minor == 25'00);
}

TEST_CASE("reactions: a new product gets its stock, a removed one loses its place on the shelf") {
  namespace products = commerce::product;
  shop_world shop;
  REQUIRE(
      shop.tell<products::contract>("P1", products::create{"CUP", "A cup", "Holds tea.", "kitchen", {9'00, "USD"}, 7}));
  shop.sagas.run_for(1s);
  CHECK(shop.shelf("CUP").available == 7);
  CHECK(shop.shelf("CUP").product_id == "P1");
  REQUIRE(shop.tell<products::contract>("P1", products::remove{}));
  shop.sagas.run_for(1s);
  CHECK(shop.shelf("CUP").product_id.empty());
}

}  // namespace
}  // namespace bv::commerce_sagas::testing
