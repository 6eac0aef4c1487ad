// covers: actors/shop/closing/domain.cpp actors/shop/closing/sagas/*.cpp actors/shop/closing/views/*.cpp actors/shop/closing/sim/*.cpp
#include "actors/shop/closing/contracts/bv_closing.hpp"
#include "actors/shop/closing/rules/days.hpp"
#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/contracts/shop.hpp"
#include "actors/shop/tests/shop_notifications.hpp"
#include "actors/wallet/tests/sagas/hand_run_market.hpp"
#include "base/schema/sagas/schedule.hpp"
#include "protocols/notifications/domain/contracts/letter.hpp"
#include "protocols/notifications/domain/views/layout.hpp"

namespace bv {
namespace notifications {
bv::domain domain();
}
namespace providers {
bv::domain domain();
}
namespace storefront {
bv::domain domain();
}

namespace closing {
bv::domain domain();

namespace {

using namespace std::chrono_literals;
using bv_day_end::book;
using bv_day_end::flow;
using comparisons = std::vector<bv_day_end::comparison>;
namespace cart = commerce::cart;
namespace order = commerce::order;
namespace payment = commerce::payment;
namespace letter = notifications::letter;

/// It starts on 2019-12-20 at 01:00 in Berlin, with the job enabled. A mug costs 25.00.
struct closing_shop : test::hand_run_market {
  closing_shop()
      : hand_run_market({.approve_percent = 100}, {commerce::domain(), providers::domain(), storefront::domain(),
                                                   test::shop_notifications(), closing::domain()}) {
    tell<commerce::product::contract>(
        "p1", commerce::product::create{
                  .sku = "MUG", .name = "Mug", .category = "kitchen", .price = {25'00, "USD"}, .initial_stock = 500});
    open_wallet("ada", 100'00);
    move_to("Europe/Berlin");
    tell<bv_day_end::contract>("main", bv_day_end::enable{"books@shop.example", 0});
    settle();
  }

  void settle() {
    for (int turn = 0; turn < 30; ++turn) advance(100ms);
  }
  void jump_to(std::string_view moment) {
    advance(*parse_rfc3339(moment) - time.now());
    settle();
  }
  /// Long enough for the closing delay and all rechecks.
  void pass_closing_time() {
    for (int minute = 0; minute < 20; ++minute) {
      advance(1min);
      settle();
    }
  }
  void move_to(const std::string& zone) {
    tell<commerce::shop::contract>("main", commerce::shop::terms{.seller = {"Mugs", "Marktgasse 1", "DE", "", zone}});
  }
  void buy(const std::string& order_id, commerce::provider provider = commerce::provider::card) {
    tell<cart::contract>("ada", cart::add_item{.sku = "MUG", .quantity = 1});
    tell<cart::contract>("ada", cart::checkout{.order_id = order_id, .pay_with = commerce::means{provider}});
    settle();
  }
  void refund(const std::string& order_id, std::int64_t minor) {
    tell<payment::contract>(order_id, payment::make_refund{"r-1", common::money{minor, "USD"}}, "clerk");
    settle();
  }
  /// As a checkout that stops before it marks the order as paid.
  void capture_only(const std::string& id) {
    const common::money price{25'00, "USD"};
    tell<order::contract>(id, order::place{"bob", {commerce::line{"MUG", "Mug", 1, price}}, price, id}, as_saga);
    tell<order::contract>(id, order::confirm{}, as_saga);
    tell<payment::contract>(id, payment::request{id, "bob", price}, as_saga);
    tell<payment::contract>(id, payment::authorize{"code"}, as_saga);
    tell<payment::contract>(id, payment::capture{}, as_saga);
  }

  /// Newest first.
  std::vector<bv_day_end::closed_day> closed_days() {
    return answer<bv_closing::bv_closed_days>(bv_closing::list_bv_closed_days{"2019-12-01", "2019-12-31"}).items;
  }
  std::string mail_of(const std::string& day) {
    return notifications::as_plain_text(look<letter::contract>("bv_day_end." + day).content);
  }
  sagas::schedule::state schedule() { return look<sagas::schedule::contract>("bv-day-end"); }
};

TEST_CASE("closing: a day of card and wallet sales, refunds and a cancellation agrees with all books") {
  closing_shop shop;
  shop.buy("card");
  shop.buy("wallet", commerce::provider::wallet);
  shop.buy("cancelled", commerce::provider::wallet);
  shop.refund("card", 2'00);
  shop.refund("wallet", 5'00);
  shop.tell<order::contract>("cancelled", order::request_cancellation{}, "ada");
  shop.settle();

  shop.jump_to("2019-12-20T23:04:00Z");
  CHECK(shop.closed_days().empty());
  shop.buy("tomorrow", commerce::provider::wallet);
  shop.pass_closing_time();
  const auto days = shop.closed_days();
  REQUIRE(days.size() == 1);
  const auto& day = days.front();
  const comparisons expected{
      {book::payments, flow::sales, "USD", 75'00, 75'00}, {book::payments, flow::refunds, "USD", 32'00, 32'00},
      {book::invoices, flow::sales, "USD", 75'00, 75'00}, {book::invoices, flow::refunds, "USD", 32'00, 32'00},
      {book::ledger, flow::sales, "USD", 50'00, 50'00},   {book::ledger, flow::refunds, "USD", 30'00, 30'00}};
  CHECK((day.summary.comparisons == expected));
  CHECK(day.agrees);
  CHECK(shop.mail_of("2019-12-20").find("Refunds: -32.00 USD\nTotal with tax: 43.00 USD") != std::string::npos);
  CHECK(shop.mail_of("2019-12-20").find("with the payments, the invoices and the ledger.") != std::string::npos);

  bv_day_end::summary paged;
  bv_closing::check_bv_books query{day.period.begins, day.period.ends, 1};
  do {
    const auto page = shop.answer<bv_closing::bv_book_check>(query);
    add_page(paged, page.summary);
    query.cursor = page.next_cursor;
  } while (query.cursor);
  CHECK((paged == day.summary));
}

TEST_CASE("closing: a capture before midnight and its sale after it are no difference") {
  closing_shop shop;
  shop.jump_to("2019-12-20T22:59:00Z");
  shop.capture_only("late");
  shop.jump_to("2019-12-20T23:01:00Z");
  shop.tell<order::contract>("late", order::mark_paid{}, closing_shop::as_saga);
  shop.pass_closing_time();
  shop.jump_to("2019-12-21T23:00:00Z");
  shop.pass_closing_time();

  const auto days = shop.closed_days();
  REQUIRE(days.size() == 2);
  CHECK(days[1].agrees);
  CHECK(days[1].summary.comparisons.empty());
  CHECK(days[0].agrees);
  const comparisons without_invoice{{book::payments, flow::sales, "USD", 25'00, 25'00}};
  CHECK((days[0].summary.comparisons == without_invoice));
}

TEST_CASE("closing: a capture without a sale, and a refund that the ledger has not paid, are reported with amounts") {
  closing_shop shop;
  shop.capture_only("stuck");
  shop.buy("wallet", commerce::provider::wallet);
  shop.tell<payments::account::contract>("shop@USD", payments::account::transfer{"t-1", "ada", {25'00, "USD"}},
                                         "client-shop");
  shop.refund("wallet", 5'00);
  shop.jump_to("2019-12-20T23:00:00Z");
  shop.pass_closing_time();

  const auto days = shop.closed_days();
  REQUIRE(days.size() == 1);
  CHECK_FALSE(days.front().agrees);
  const auto mail = shop.mail_of("2019-12-20");
  INFO(mail);
  for (const auto* line : {"Sales on 2019-12-20: the books differ", "Check the order stuck.",
                           "Sales in the payments (expected 25.00 USD, found 50.00 USD): 25.00 USD",
                           "Refunds in the ledger (expected 5.00 USD, found 0.00 USD): -5.00 USD"})
    CHECK(mail.find(line) != std::string::npos);
  CHECK(mail.find(" in the invoices") == std::string::npos);
}

TEST_CASE("closing: a difference that ends while the day is checked again is not reported") {
  closing_shop shop;
  shop.capture_only("slow");
  shop.jump_to("2019-12-20T23:05:30Z");
  CHECK(shop.closed_days().empty());
  shop.tell<order::contract>("slow", order::mark_paid{}, closing_shop::as_saga);
  shop.pass_closing_time();
  REQUIRE(shop.closed_days().size() == 1);
  CHECK(shop.closed_days().front().agrees);
}

TEST_CASE("closing: missed days are closed in order, the schedule follows the zone, and disabling removes it") {
  closing_shop shop;
  CHECK(shop.schedule().settings.zone == "Europe/Berlin");
  shop.move_to("America/New_York");
  shop.jump_to("2019-12-23T12:00:00Z");
  shop.pass_closing_time();
  const auto days = shop.closed_days();
  REQUIRE(days.size() == 4);  // the job was enabled on the 19th in New York
  for (std::size_t i = 1; i < days.size(); ++i) CHECK(days[i - 1].period.begins.ns == days[i].period.ends.ns);
  for (const auto& day : days) {
    CHECK(shop.mail_of(day.period.day).starts_with("Mugs: Sales on " + day.period.day));
    CHECK(shop.mail_of(day.period.day).find("ledger") == std::string::npos);
  }
  CHECK(shop.schedule().settings.zone == "America/New_York");

  shop.tell<bv_day_end::contract>("main", bv_day_end::disable{});
  shop.settle();
  shop.jump_to("2019-12-25T12:00:00Z");
  CHECK(shop.schedule().removed);
  CHECK(shop.closed_days().size() == 4);
}

}  // namespace
}  // namespace closing
}  // namespace bv
