// covers: actors/shop/commerce/rules/payments/payment_methods.cpp
// covers: actors/shop/commerce/rules/payments/payment_waits.cpp
#include <doctest/doctest.h>

#include "actors/shared/processor/calls.hpp"
#include "actors/shop/commerce/rules/payments/payment_methods.hpp"
#include "actors/shop/commerce/tests/sagas/shop_world.hpp"
#include "actors/shop/commerce/tests/trade/open_shop.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/upgrading.hpp"

namespace bv::commerce_sagas::testing {
namespace {

using namespace std::chrono_literals;

const commerce::means hosted_card{.hosted = true};
const commerce::means by_transfer{commerce::provider::bank_transfer};
const common::money mug_price{12'50, "USD"};

/// Ann orders the only mug, and is then expected to pay.
void order_and_wait(shop_world& shop, const std::string& order_id, const commerce::means& method) {
  shop.stock("MUG", 1);
  shop.check_out("ann", order_id, {{"MUG", 1}}, [&](commerce::cart::checkout_started& started) {
    started.particulars = commerce::particulars{.bill = {.total = started.total}, .means = method};
    started.waits = method.hosted
                        ? commerce::payment_wait{started.at + processor::page_open_min}
                        : commerce::payment_wait{started.at + 7 * 24h, commerce::bank_account{"Mugs", "DE02"}};
  });
  shop.sagas.run_for(1s);
}

result<runtime::receipt> send_page_webhook(shop_world& shop, const std::string& order_id) {
  return shop.sagas.tell(processor::page_saga_id(processor::purpose::order, order_id),
                         sagas::run::receive{std::string(processor::page_signal), ""});
}

void check_nothing_sold(shop_world& shop, const std::string& order_id, const std::string& reason) {
  CHECK(shop.order(order_id).status == commerce::order::status::cancelled);
  CHECK(shop.order(order_id).reason == reason);
  CHECK(shop.shelf("MUG").available == 1);
  CHECK(shop.cart("ann").checking_out.empty());
  CHECK(shop.books().held + shop.books().taken == 0);
}

TEST_CASE("hosted payment: without a webhook, polling finds a payment made in the page's last second") {
  shop_world shop;
  order_and_wait(shop, "O1~late", hosted_card);
  shop.sagas.run_for(39min);
  CHECK(shop.order("O1~late").status == commerce::order::status::pending);
  CHECK(shop.shelf("MUG").reserved == 1);
  shop.sagas.crash();
  shop.sagas.run_for(3min);
  CHECK(shop.order("O1~late").status == commerce::order::status::paid);
  CHECK(shop.books().taken == 12'50);
}

TEST_CASE("hosted payment: a webhook completes it at once, and an early or repeated one changes nothing") {
  shop_world shop;
  order_and_wait(shop, "O1~late", hosted_card);
  REQUIRE(send_page_webhook(shop, "O1~late"));
  shop.sagas.run_for(shop.payment("O1~late").pay_by - shop.sagas.now() - 1s);
  REQUIRE(shop.order("O1~late").status == commerce::order::status::pending);
  REQUIRE(send_page_webhook(shop, "O1~late"));
  REQUIRE(send_page_webhook(shop, "O1~late"));
  shop.sagas.run_for(200ms);
  CHECK(shop.order("O1~late").status == commerce::order::status::paid);
  CHECK(send_page_webhook(shop, "O1~late").error().code == "saga_over");
  CHECK(std::ranges::count(shop.processor_calls, processor::operation::capture) == 1);
}

TEST_CASE("hosted payment: an abandoned page cancels the order") {
  shop_world shop;
  order_and_wait(shop, "O1~abandon", hosted_card);
  shop.sagas.run_for(42min);
  check_nothing_sold(shop, "O1~abandon", "payment_abandoned");
}

TEST_CASE("hosted payment: what the customer authorizes after the cancellation is released") {
  shop_world shop;
  order_and_wait(shop, "O1~challenge", hosted_card);
  shop.processor_fault = [](const processor::instruction& /*asked*/) {
    return error{error_kind::unavailable, "processor_down", "the processor is down"};
  };
  SUBCASE("by the customer") {
    REQUIRE(shop.tell<commerce::order::contract>("O1~challenge",
                                                 commerce::order::request_cancellation{"payment_abandoned"}, "ann"));
  }
  SUBCASE("at the deadline") {}
  shop.sagas.run_for(1h);
  CHECK(shop.order("O1~challenge").status == commerce::order::status::cancelled);
  CHECK(shop.books().held == 12'50);
  shop.processor_fault = nullptr;
  shop.sagas.run_for(6min);
  check_nothing_sold(shop, "O1~challenge", "payment_abandoned");
}

TEST_CASE("hosted payment: the page's address is shown only while the payment waits") {
  namespace payment = commerce::payment;
  shop_world shop;
  REQUIRE(shop.tell<payment::contract>("P", payment::request{"O", "ann", mug_price, hosted_card}));
  REQUIRE(shop.tell<payment::contract>("P", payment::await_customer{shop.sagas.now() + 1h, "https://pay.example/1"}));
  CHECK(shop.payment("P").redirect_url == "https://pay.example/1");
  REQUIRE(shop.tell<payment::contract>("P", payment::authorize{"A"}));
  CHECK(shop.payment("P").redirect_url.empty());
}

TEST_CASE("bank transfer: the goods wait for days, staff record the receipt and repay refunds") {
  namespace payment = commerce::payment;
  shop_world shop;
  order_and_wait(shop, "O1", by_transfer);
  CHECK(shop.cart("ann").lines.empty());
  CHECK(shop.payment("O1").transfer.value().reference == shop.order("O1").number);
  shop.sagas.run_for(6 * 24h);
  CHECK(shop.shelf("MUG").reserved == 1);
  const auto receive = [&](const common::money& amount, const std::string& by) {
    const auto done = shop.tell<payment::contract>("O1", payment::receive_transfer{amount}, by);
    return done ? "" : done.error().code;
  };
  CHECK(receive(mug_price, "ann") == "transfer_yours");
  CHECK(receive({12'00, "USD"}, "staff") == "transfer_amount_differs");
  CHECK(receive(mug_price, "staff").empty());
  CHECK(receive(mug_price, "staff").empty());
  shop.sagas.run_for(1s);
  CHECK(shop.order("O1").status == commerce::order::status::paid);
  CHECK(shop.payment("O1").transfer.value().to_repay_minor == 0);

  REQUIRE(shop.tell<payment::contract>("O1", payment::make_refund{"r", common::money{2'00, "USD"}}, "staff"));
  CHECK(shop.payment("O1").transfer.value().to_repay_minor == 2'00);
  CHECK_FALSE(shop.tell<payment::contract>("O1", payment::repay_transfer{{2'01, "USD"}}, "staff"));
  REQUIRE(shop.tell<payment::contract>("O1", payment::repay_transfer{{2'00, "USD"}}, "staff"));
  REQUIRE(shop.tell<commerce::order::contract>("O1", commerce::order::request_cancellation{}, "ann"));
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == commerce::order::status::cancelled);
  CHECK(shop.payment("O1").transfer.value().to_repay_minor == 10'50);
  CHECK(shop.processor_calls.empty());
}

TEST_CASE("bank transfer: one that arrives after the order has expired is to be repaid") {
  shop_world shop;
  order_and_wait(shop, "O1", by_transfer);
  shop.sagas.run_for(7 * 24h + 6min);
  REQUIRE(shop.tell<commerce::payment::contract>("O1", commerce::payment::receive_transfer{mug_price}, "staff"));
  shop.sagas.run_for(5s);
  check_nothing_sold(shop, "O1", "payment_abandoned");
  CHECK(shop.payment("O1").transfer.value().to_repay_minor == 12'50);
}

TEST_CASE("payment methods: a bank transfer needs the shop's account, and lasts as many days as its terms say") {
  commerce::trade::open_shop shop;
  shop.fill("ada", {{"MUG", 1}});
  CHECK(shop.check_out("ada", {.order_id = "O1", .pay_with = by_transfer}) == "payment_method_unavailable");
  CHECK(shop.check_out("ada", {.order_id = "O1", .pay_with = commerce::means{.token = "pm_1", .hosted = true}}) ==
        "payment_method_unavailable");
  auto terms = commerce::trade::german_terms();
  terms.bank_transfer = commerce::bank_transfer_terms{{"Lindwurm", "DE02"}, 3};
  shop.tell<commerce::shop::contract>("main", terms);
  shop.settle();
  REQUIRE(shop.check_out("ada", {.order_id = "O1", .pay_with = by_transfer}).empty());
  const auto payment = shop.look<commerce::payment::contract>("O1");
  CHECK(payment.transfer.value().account.number == "DE02");
  CHECK(std::chrono::round<std::chrono::hours>(payment.pay_by - payment.requested_at) == 72h);
  CHECK(shop.order("O1").expires_at > payment.pay_by);
}

TEST_CASE("payment methods: none that waits is accepted during an upgrade") {
  test::known_facts facts;
  facts.put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "5");
  const auto self = entity_key::trusted("default", "cart", "ann");
  const runtime::context ctx{timestamp{1}, self, 0, "", "", 0, facts};
  for (const auto& method : {hosted_card, by_transfer})
    CHECK(commerce::wait_for_method(method, ctx).error().code == "cluster_upgrading");
  CHECK(commerce::wait_for_method(commerce::means{commerce::provider::wallet}, ctx).has_value());
}

}  // namespace
}  // namespace bv::commerce_sagas::testing
