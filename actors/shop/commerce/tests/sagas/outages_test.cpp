// covers: actors/shop/commerce/sagas/checkout.cpp, runtime/upgrading.hpp
#include <doctest/doctest.h>

#include <tuple>

#include "actors/shop/commerce/contracts/checkout.hpp"
#include "actors/shop/commerce/tests/sagas/shop_world.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/upgrading.hpp"
#include "sagas/engine/core.hpp"

namespace bv::commerce_sagas::testing {
namespace {

using namespace std::chrono_literals;

/// One mug is in stock. From now on the processor fails for `lasts`: all calls, or those of one operation.
void begin_outage(shop_world& shop, duration lasts, std::optional<processor::operation> only,
                  error_kind kind = error_kind::unavailable) {
  shop.stock("MUG", 1);
  shop.processor_fault = [&shop, only, kind, until = shop.sagas.now() + lasts](const processor::instruction& asked) {
    const bool fails = shop.sagas.now() < until && only.value_or(asked.operation) == asked.operation;
    return fails ? std::optional(error{kind, "processor_down", "the processor is down"}) : std::nullopt;
  };
}

TEST_CASE("outage: the last unit stays with the order whose capture is delayed, which is then paid") {
  for (const duration lasts : {duration{320s}, duration{31min}, duration{6 * 24h}}) {
    CAPTURE(lasts.count());
    shop_world shop;
    begin_outage(shop, lasts, processor::operation::capture);
    shop.check_out("ann", "O1", {{"MUG", 1}});
    shop.sagas.run_for(lasts - 1s);
    shop.check_out("bob", "O2", {{"MUG", 1}});
    shop.sagas.run_for(6min);
    CHECK(shop.order("O2").reason == "out_of_stock");
    CHECK(shop.sagas.status("checkout-O1") == sagas::run::status::completed);
    CHECK(shop.order("O1").status == commerce::order::status::paid);
    CHECK(shop.payment("O1").status == commerce::payment::status::captured);
    CHECK(shop.shelf("MUG").sold == 1);
    CHECK(shop.books().taken == 12'50);
  }
}

TEST_CASE("outage: a capture that is rejected for good undoes the order") {
  shop_world shop;
  begin_outage(shop, processor::mock::authorization_lasts + 1h, processor::operation::capture);
  shop.check_out("ann", "O1", {{"MUG", 1}});
  shop.sagas.run_for(8 * 24h);
  CHECK(shop.sagas.status("checkout-O1") == sagas::run::status::compensated);
  CHECK(shop.order("O1").reason == "authorization_gone");
  CHECK(shop.payment("O1").status == commerce::payment::status::voided);
  CHECK(shop.shelf("MUG").available == 1);
  CHECK(shop.cart("ann").checking_out.empty());
  CHECK(shop.books().held + shop.books().taken == 0);
}

TEST_CASE("outage: the cart and the goods are freed before the processor is back") {
  shop_world shop;
  begin_outage(shop, 24h, std::nullopt);
  shop.check_out("ann", "O1", {{"MUG", 1}});
  shop.sagas.run_for(30s);
  CHECK(shop.order("O1").status == commerce::order::status::cancelled);
  CHECK(shop.cart("ann").checking_out.empty());
  CHECK(shop.shelf("MUG").available == 1);
  CHECK(shop.sagas.status("checkout-O1") == sagas::run::status::compensating);
  shop.sagas.run_for(25h);
  CHECK(shop.sagas.status("checkout-O1") == sagas::run::status::compensated);
  CHECK(shop.processor_calls.back() == processor::operation::reverse);
}

TEST_CASE("outage: a cancellation waits for a delayed capture, and then returns the money and the goods") {
  shop_world shop;
  begin_outage(shop, 3h, processor::operation::capture);
  shop.check_out("ann", "O1", {{"MUG", 1}});
  shop.sagas.run_for(1min);
  REQUIRE(shop.tell<commerce::order::contract>("O1", commerce::order::request_cancellation{"too slow"}, "ann"));
  shop.sagas.run_for(4h);
  CHECK(shop.order("O1").status == commerce::order::status::cancelled);
  CHECK(shop.shelf("MUG").available == 1);
  CHECK(shop.books().taken == 12'50);
  CHECK(shop.books().given_back == 12'50);
}

TEST_CASE("overload: a checkout waits for a busy processor until its deadline") {
  for (const auto lasts : {10min, 20min}) {
    shop_world shop;
    begin_outage(shop, lasts, processor::operation::authorize, error_kind::overloaded);
    // The circuit breaker counts overload as a failure, so successes of other calls have to keep it closed.
    for (auto at = 0s; at < lasts; at += 1s)
      shop.sagas.after(at, [&shop] {
        const processor::instruction other{processor::operation::reverse, "other", "other", {1, "USD"}};
        shop.sagas.service("payment-processor")
            .call({encode(other), "key", "", shop.sagas.now() + 5s}, [](const result<bytes>& /*answer*/) {});
      });
    shop.check_out("ann", "O1", {{"MUG", 1}});
    shop.sagas.run_for(21min);
    CHECK(shop.order("O1").reason == (lasts == 10min ? "" : "saga_deadline"));
    CHECK(shop.shelf("MUG").sold == (lasts == 10min ? 1 : 0));
  }
}

TEST_CASE("checkout: the processor is not asked to release what it never held") {
  shop_world shop;
  shop.stock("MUG", 1);
  shop.check_out("ann", "O1", {{"MUG", 2}});
  shop.check_out("bob", "O2~decline", {{"MUG", 1}});
  shop.sagas.run_for(5s);
  CHECK(shop.processor_calls == std::vector{processor::operation::authorize});
}

TEST_CASE("checkout: an order that costs nothing has no payment, also when it is cancelled") {
  shop_world shop;
  shop.stock("MUG", 1);
  shop.check_out("ann", "O1", {{"MUG", 1}}, [](commerce::cart::checkout_started& started) {
    started.total.minor = 0;
    started.particulars = commerce::particulars{.bill = {.total = started.total}};
  });
  shop.sagas.run_for(5s);
  CHECK(shop.order("O1").status == commerce::order::status::paid);
  CHECK(shop.payment("O1").status == commerce::payment::status::unrequested);
  REQUIRE(shop.tell<commerce::order::contract>("O1", commerce::order::request_cancellation{}, "ann"));
  shop.sagas.run_for(5s);
  CHECK(shop.shelf("MUG").available == 1);
  CHECK(shop.processor_calls.empty());
}

purchase one_mug() { return {"O1", "ann", {{"MUG", "MUG", 1, {12'50, "USD"}}}, {12'50, "USD"}}; }

TEST_CASE("upgrade: a checkout starts on version 1 until all nodes have version 2") {
  const sagas::definitions known(definitions());
  const auto self = entity_key::trusted("default", "saga", "checkout-O1");
  for (const auto level : {runtime::level_after_0_2 - 1, runtime::level_after_0_2}) {
    test::known_facts facts;
    facts.put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), std::to_string(level));
    sagas::run::state run;
    REQUIRE(sagas::decide(known, run, sagas::run::start{"checkout", 0, encode(one_mug())},
                          {timestamp{1}, self, 0, "", "", 0, facts}));
    CHECK(run.version == (level < runtime::level_after_0_2 ? 1 : 2));
  }
}

TEST_CASE("upgrade: a checkout of version 1 finishes on it") {
  shop_world shop;
  shop.stock("MUG", 1);
  REQUIRE(shop.sagas.tell("checkout-O1", sagas::run::start{"checkout", 1, encode(one_mug())}));
  shop.sagas.run_for(5s);
  CHECK(shop.sagas.saga("checkout-O1").version == 1);
  CHECK(shop.order("O1").status == commerce::order::status::paid);
  CHECK(shop.shelf("MUG").sold == 1);
}

TEST_CASE("upgrade: a checkout of version 1 repeats its reversal until the processor is back") {
  shop_world shop;
  begin_outage(shop, 3h, std::nullopt);
  REQUIRE(shop.sagas.tell("checkout-O1", sagas::run::start{"checkout", 1, encode(one_mug())}));
  shop.sagas.run_for(3h + 6min);
  CHECK(shop.sagas.status("checkout-O1") == sagas::run::status::compensated);
  CHECK(shop.shelf("MUG").available == 1);
}

TEST_CASE("upgrade: versions 1 and 2 cause the same events, however the checkout ends") {
  struct ending {
    std::string order_id;
    std::uint32_t quantity = 1;
    commerce::payment::status status;
  };
  using enum commerce::payment::status;
  const std::vector<ending> endings{{"paid", 1, captured},   {"sold-out", 2, voided}, {"O~decline", 1, declined},
                                    {"O~slow", 1, captured}, {"O~fail", 1, captured}, {"O~hang", 1, voided}};
  for (const auto& expected : endings) {
    const auto& id = expected.order_id;
    CAPTURE(id);
    const auto results_of = [&](std::uint32_t version) {
      shop_world shop;
      shop.stock("MUG", 1);
      constexpr std::int64_t price = 12'50;
      const purchase bought{
          id, "ann", {{"MUG", "MUG", expected.quantity, {price, "USD"}}}, {price * expected.quantity, "USD"}};
      REQUIRE(shop.sagas.tell("checkout-" + id, sagas::run::start{"checkout", version, encode(bought)}));
      shop.sagas.run_for(2min);
      CHECK(shop.payment(id).status == expected.status);
      return std::tuple(shop.event_ordinals(), shop.payment(id).authorization_code);
    };
    const bool same = results_of(1) == results_of(2);
    CHECK(same);
  }
}

TEST_CASE("checkout: an authorization code that the payment cannot store fails it before the capture") {
  for (const auto& code : {std::string(), std::string(101, 'A')}) {
    shop_world shop;
    shop.authorization_code = code;
    shop.stock("MUG", 1);
    shop.check_out("ann", "O1", {{"MUG", 1}});
    shop.sagas.run_for(5s);
    CHECK(shop.sagas.status("checkout-O1") == sagas::run::status::compensated);
    CHECK(shop.payment("O1").status == commerce::payment::status::voided);
    CHECK(shop.processor_calls == std::vector{processor::operation::authorize, processor::operation::reverse});
  }
}

}  // namespace
}  // namespace bv::commerce_sagas::testing
