// covers: actors/shared/fraud/domain.cpp actors/shared/fraud/sagas/review.cpp actors/shared/fraud/views/*.cpp
// covers: actors/shared/fraud/sim/*.cpp actors/wallet/rules/payment_risk.cpp
#include <doctest/doctest.h>

#include "actors/shared/fraud/contracts/bv_fraud_view.hpp"
#include "actors/shared/fraud/fraud.hpp"
#include "actors/shared/models/contracts/model.hpp"
#include "actors/shared/processor/contracts/dispute.hpp"
#include "actors/shared/risk/contracts/fraud_policy.hpp"
#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/wallet/tests/sagas/hand_run_market.hpp"

namespace bv::models {
bv::domain domain();
}
namespace bv::providers {
bv::domain domain();
}
namespace bv::risk {
bv::domain domain();
}

namespace bv::fraud {
namespace {

using namespace std::chrono_literals;
namespace cart = commerce::cart;
namespace order = commerce::order;
namespace intent = payments::intent;

/// One mug or 10 USD is allowed, four mugs or 50 USD are held, and nine mugs or 150 USD are declined.
struct screened_shop : test::hand_run_market {
  screened_shop()
      : hand_run_market({.approve_percent = 100},
                        {commerce::domain(), providers::domain(), models::domain(), risk::domain(), fraud::domain()}) {
    tell<commerce::product::contract>(
        "p", commerce::product::create{
                 .sku = "MUG", .name = "Mug", .category = "kitchen", .price = {12'50, "USD"}, .initial_stock = 20});
    tell<models::model::contract>("fraud", models::model::add_version{{{"log_amount"}, 0, {4}, {3.5}}});
    tell<models::model::contract>("fraud", models::model::promote{1});
    settle();
  }

  void settle() {
    for (int turn = 0; turn < 30; ++turn) advance(20ms);
  }
  template <class Contract, class Command>
  void act(const std::string& id, Command cmd, const std::string& principal) {
    tell<Contract>(id, std::move(cmd), principal);
    settle();
  }
  void enable(const std::string& subject, bool approve_on_expiry = false) {
    act<risk::fraud_policy::contract>(
        subject, risk::fraud_policy::policy{"fraud", 0.5, 0.98, 48 * 60, approve_on_expiry}, "admin");
  }
  void buy(const std::string& order_id, std::uint32_t mugs, const std::optional<commerce::means>& method = {}) {
    tell<cart::contract>("ada", cart::clear{});
    tell<cart::contract>("ada", cart::add_item{"MUG", mugs});
    act<cart::contract>("ada", cart::checkout{.order_id = order_id, .pay_with = method}, "ada");
  }
  void pass(duration time_span) {
    advance(time_span);
    settle();
  }

  order::status status_of(const std::string& order_id) { return look<order::contract>(order_id).status; }
  std::int64_t available() { return look<commerce::inventory::contract>("MUG").available; }
  std::vector<bv_fraud_view::entry> listed(bv_fraud_view::selection list) {
    return answer<bv_fraud_view::bv_fraud_entry_page>(bv_fraud_view::list_bv_fraud_assessments{.list = list}).items;
  }
  std::vector<bv_fraud_view::entry> queue() { return listed(bv_fraud_view::selection::waiting); }
  bv_fraud_view::bv_fraud_example_page examples(risk::subject subject, std::uint32_t maturity_days = 0) {
    return answer<bv_fraud_view::bv_fraud_example_page>(bv_fraud_view::list_bv_fraud_examples{subject, maturity_days});
  }
  /// Such as "order.a:fraud:dispute ".
  std::string labels(risk::subject subject = risk::subject::checkout) {
    std::string text;
    const auto page = examples(subject);
    for (const auto& example : page.items)
      text += example.id + (example.fraud ? ":fraud:" : ":legitimate:") + std::string(to_string(example.source)) + " ";
    return text;
  }
  double feature(risk::subject subject, const std::string& id, const std::string& name) {
    const auto page = examples(subject);
    const auto found = std::ranges::find(page.items, id, &bv_fraud_view::example::id);
    REQUIRE((found != page.items.end()));
    return found->values.at(static_cast<std::size_t>(std::ranges::find(page.features, name) - page.features.begin()));
  }

  void check_released(const std::string& order_id, commerce::payment::status payment_status) {
    CHECK(status_of(order_id) == order::status::cancelled);
    CHECK(look<commerce::payment::contract>(order_id).status == payment_status);
    CHECK(look<cart::contract>("ada").checking_out.empty());
    CHECK(available() == 20);
    CHECK(queue().empty());
  }
};

TEST_CASE("fraud screening: nothing is scored or recorded until a policy exists, or after it is removed") {
  screened_shop shop;
  shop.buy("before", 9);
  shop.enable("checkout");
  shop.act<risk::fraud_policy::contract>("checkout", risk::fraud_policy::disable{}, "admin");
  shop.buy("after", 9);
  CHECK(shop.status_of("before") == order::status::paid);
  CHECK(shop.status_of("after") == order::status::paid);
  CHECK_FALSE(shop.look<cart::contract>("ada").risk_history.has_value());
  CHECK(shop.labels().empty());
}

TEST_CASE("fraud screening: a held order keeps its goods and its authorization for longer than a checkout lasts") {
  screened_shop shop;
  shop.enable("checkout");
  shop.buy("o", 4);
  shop.pass(47h);
  CHECK(shop.status_of("o") == order::status::confirmed);
  CHECK(shop.look<commerce::payment::contract>("o").status == commerce::payment::status::authorized);
  CHECK(shop.available() == 16);
  CHECK(shop.look<cart::contract>("ada").lines.empty());
  CHECK(shop.queue().at(0).assessment.reasons.at(0).feature == "log_amount");
  CHECK(shop.labels().empty());

  SUBCASE("staff approve it") {
    shop.act<fraud_case::contract>("order.o", fraud_case::approve{}, "mia");
    CHECK(shop.status_of("o") == order::status::paid);
    CHECK(shop.queue().empty());
    CHECK(shop.labels() == "order.o:legitimate:review ");
  }
  SUBCASE("staff reject it") {
    shop.act<fraud_case::contract>("order.o", fraud_case::reject{}, "mia");
    shop.check_released("o", commerce::payment::status::voided);
    CHECK(shop.look<order::contract>("o").reason == "payment_declined");
    CHECK(shop.look<commerce::payment::contract>("o").decline_cause.empty());
    CHECK(shop.labels() == "order.o:fraud:review ");
  }
  SUBCASE("the review expires") {
    shop.pass(1h);
    shop.check_released("o", commerce::payment::status::voided);
    CHECK(shop.labels().empty());
  }
  SUBCASE("the customer cancels it") {
    shop.act<order::contract>("o", order::request_cancellation{}, "ada");
    shop.check_released("o", commerce::payment::status::voided);
    CHECK(shop.look<fraud_case::contract>("order.o").status == fraud_case::status::withdrawn);
  }
}

TEST_CASE("fraud screening: a policy can let an unreviewed order proceed") {
  screened_shop shop;
  shop.enable("checkout", true);
  shop.buy("o", 4);
  shop.pass(48h);
  CHECK(shop.status_of("o") == order::status::paid);
  CHECK(shop.labels() == "order.o:legitimate:undisputed ");
}

TEST_CASE("fraud screening: an order that is paid by wallet is scored once, and its money is held meanwhile") {
  screened_shop shop;
  shop.open_wallet("ada", 100'00);
  shop.enable("checkout");
  shop.enable("wallet");
  for (const auto* order_id : {"a", "b"}) {
    shop.buy(order_id, 4, commerce::means{.provider = commerce::provider::wallet});
    shop.pass(3h);
  }
  CHECK(shop.held_of("ada") == 100'00);
  shop.act<fraud_case::contract>("order.a", fraud_case::approve{}, "mia");
  shop.act<fraud_case::contract>("order.b", fraud_case::reject{}, "mia");
  shop.pass(5s);
  CHECK(shop.status_of("a") == order::status::paid);
  CHECK(shop.status_of("b") == order::status::cancelled);
  CHECK(shop.held_of("ada") == 0);
  CHECK(shop.balance_of("ada") == 50'00);
  CHECK(shop.labels(risk::subject::wallet).empty());
}

TEST_CASE("fraud screening: a held order whose payment fails is never reviewed") {
  screened_shop shop;
  shop.enable("checkout");
  shop.buy("o~decline", 4);
  shop.check_released("o~decline", commerce::payment::status::declined);
  CHECK(shop.listed(bv_fraud_view::selection::flagged).at(0).review == fraud_case::status::unopened);
}

TEST_CASE("fraud screening: a declined order looks like a declined card, and the provider is not asked") {
  screened_shop shop;
  shop.enable("checkout");
  shop.buy("card", 9);
  shop.buy("hosted", 9, commerce::means{.hosted = true});
  for (const auto* order_id : {"card", "hosted"}) {
    shop.check_released(order_id, commerce::payment::status::declined);
    CHECK(shop.look<order::contract>(order_id).reason == "payment_declined");
  }
  for (const auto& [name, service] : shop.application.engine().services) CHECK(service->measured().calls.value() == 0);
  CHECK(shop.listed(bv_fraud_view::selection::flagged).size() == 2);
  CHECK(shop.labels().empty());
}

TEST_CASE("fraud labels: disputes and staff label an order, and only later features know of it") {
  screened_shop shop;
  shop.enable("checkout");
  for (const auto* order_id : {"a", "b", "c~decline"}) shop.buy(order_id, 1);
  const common::money total{12'50, "USD"};
  shop.act<processor::dispute::contract>("d1", processor::dispute::open{"a", total, "fraudulent"}, "");
  shop.act<processor::dispute::contract>("d2", processor::dispute::open{"b", total, "product_not_received"}, "");
  CHECK(shop.labels() == "order.a:fraud:dispute order.b:legitimate:undisputed ");

  shop.buy("d", 1);
  shop.act<fraud_case::contract>("order.a", fraud_case::set_label{fraud_case::label::legitimate}, "mia");
  shop.buy("e", 1);
  CHECK(shop.labels().starts_with("order.a:legitimate:staff "));
  constexpr auto subject = risk::subject::checkout;
  CHECK(shop.feature(subject, "order.b", "earlier_frauds") == 0);
  CHECK(shop.feature(subject, "order.d", "earlier_frauds") == 1);
  CHECK(shop.feature(subject, "order.d", "attempts_1h") == 3);
  CHECK(shop.feature(subject, "order.d", "failures_24h") == 1);
  CHECK(shop.feature(subject, "order.e", "earlier_frauds") == 0);

  CHECK(shop.examples(subject, 1).items.empty());
  shop.pass(24h);
  CHECK(shop.examples(subject, 1).items.size() == 4);
}

TEST_CASE("fraud screening: a wallet payment waits with its money held, and a direct transfer cannot wait") {
  screened_shop shop;
  shop.open_wallet("ada", 300'00);
  shop.open_wallet("bob", 0);
  shop.enable("wallet");
  shop.act<intent::contract>("declined", intent::send{"bob", {150'00, "USD"}}, "ada");
  CHECK(shop.payment("declined").reason == "payment_declined");
  for (const auto* id : {"approved", "rejected"})
    shop.act<intent::contract>(id, intent::send{"bob", {50'00, "USD"}}, "ada");
  shop.pass(3h);
  CHECK(shop.held_of("ada") == 100'00);
  CHECK(shop.queue().size() == 2);

  shop.act<fraud_case::contract>("payment.approved", fraud_case::approve{}, "mia");
  shop.act<fraud_case::contract>("payment.rejected", fraud_case::reject{}, "mia");
  CHECK(shop.payment("rejected").status == intent::status::refused);
  CHECK(shop.held_of("ada") == 0);
  CHECK(shop.balance_of("bob") == 50'00);

  namespace account = payments::account;
  std::string code;
  shop.node->entities().ask(
      {.entity = entity_key::trusted("default", "account", "ada"),
       .command = account::contract::encode(account::command(account::transfer{"large", "bob", {50'00, "USD"}})),
       .from = {.principal = "ada", .source = runtime::origin::node}},
      [&](const result<runtime::receipt>& outcome) { code = outcome ? "" : outcome.error().code; });
  shop.settle();
  CHECK(code == "approval_needed");
  shop.act<account::contract>("ada", account::transfer{"small", "bob", {10'00, "USD"}}, "ada");
  constexpr auto subject = risk::subject::wallet;
  CHECK(shop.labels(subject) ==
        "payment.approved:legitimate:review payment.rejected:fraud:review transfer.ada.small:legitimate:undisputed ");
  CHECK(shop.feature(subject, "transfer.ada.small", "payee_frauds") == 1);
  CHECK(shop.feature(subject, "transfer.ada.small", "failures_24h") == 2);
  CHECK(shop.labels().empty());
}

}  // namespace
}  // namespace bv::fraud
