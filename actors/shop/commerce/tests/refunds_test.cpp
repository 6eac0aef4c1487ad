// covers: actors/shop/commerce/rules/refunds/chargebacks.cpp actors/shop/commerce/rules/refunds/reports.cpp
// covers: actors/shop/commerce/rules/refunds/requests.cpp
#include "actors/shop/commerce/rules/refunds/refunds.hpp"

#include <map>
#include <random>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/orders_by_customer.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/upgrading.hpp"

namespace bv::commerce::payment::refund_tests {

using namespace std::chrono_literals;
using test::start;

common::money dollars(std::int64_t whole) { return {whole * 100, "USD"}; }

report_refund outcome(const std::string& id, refund_status status, std::uint32_t attempt = 0) {
  return {id, attempt, false, "re-" + id + std::to_string(attempt), dollars(10), status, ""};
}
report_refund in_dashboard(std::int64_t whole, refund_status status = refund_status::paid) {
  return {"", 0, false, "re-dashboard", dollars(whole), status, ""};
}
record_dispute lost(std::int64_t whole) { return {{"dp", false, whole * 100}}; }

/// Alice has paid 25 USD.
struct captured_payment : test::scenario<contract> {
  captured_payment() : scenario(make_payment(), "pay-1") {
    given({requested{"pay-1", "order-1", "alice", dollars(25), start}, authorized{"A", start},
           captured{dollars(25), start}});
  }
  void fail_refund(const std::string& id, std::int64_t whole) {
    when(make_refund{id, dollars(whole)}).when(outcome(id, refund_status::failed));
    REQUIRE(status_of(id) == refund_status::failed);
  }
  void set_order(order::status reached) {
    facts().put("orders_by_customer", "o/default/order-1",
                encode(orders_by_customer::order_row{.id = "order-1", .status = reached}));
  }
  [[nodiscard]] refund_status status_of(const std::string& id) const {
    const auto current = now_held();
    REQUIRE(current.refunds.find(id));
    return current.refunds.find(id)->status;
  }
};

TEST_CASE("refunds: nobody refunds, retries or settles their own payment, whatever the order's status") {
  for (const auto reached : {order::status::paid, order::status::shipped, order::status::delivered}) {
    captured_payment story;
    story.set_order(reached);
    story.by("staff");
    story.fail_refund("r", 10);
    for (const auto& own :
         {command(make_refund{"s", dollars(1)}), command(retry_refund{"r"}), command(settle_refund{"r"})})
      story.by("alice").when(own).rejected("payment_yours", error_kind::forbidden);
  }
}

TEST_CASE("refunds: an open chargeback rejects refunds and retries, and an inquiry does not") {
  captured_payment story;
  story.fail_refund("r", 10);
  story.when(record_dispute{{"dp", true, 0}});
  story.when(make_refund{"s"}).rejected("payment_disputed");
  story.when(retry_refund{"r"}).rejected("payment_disputed");
  story.when(record_dispute{{"dp", false, 0}}).when(make_refund{"s"});
  CHECK(story.status_of("s") == refund_status::owed);
}

TEST_CASE("refunds: a failed refund reopens the payment, and reports of its old attempt do not affect the retry") {
  captured_payment story;
  story.when(make_refund{"r"}).when(outcome("r", refund_status::paid));
  story.when(outcome("r", refund_status::pending)).without_effect();
  story.when(retry_refund{"r"}).rejected("refund_not_failed");
  story.when(retry_refund{"s"}).rejected("refund_unknown", error_kind::not_found);
  story.when(outcome("r", refund_status::failed));
  CHECK(story.now_held().status == status::captured);
  story.when(outcome("r", refund_status::paid)).without_effect();
  story.by("staff").when(make_refund{"s", dollars(1)}).rejected("refund_above_captured");
  SUBCASE("by its ID") { story.when(retry_refund{"r"}); }
  SUBCASE("as the remaining amount") { story.when(make_refund{"s"}); }
  CHECK(story.status_of("r") == refund_status::owed);
  story.when(outcome("r", refund_status::failed)).without_effect();
  story.when(outcome("r", refund_status::paid, 1));
  CHECK(story.status_of("r") == refund_status::paid);
  CHECK(story.now_held().status == status::refunded);
  CHECK(story.now_held().refunded == dollars(25));
}

TEST_CASE("refunds: staff settle a failed refund only once no cancellation can pay it again") {
  captured_payment story;
  story.fail_refund("r", 10);
  story.set_order(order::status::paid);
  story.when(settle_refund{"r"}).rejected("order_cancellable");
  story.set_order(order::status::shipped);
  story.when(settle_refund{"r"});
  CHECK(story.status_of("r") == refund_status::paid_by_hand);
  story.when(retry_refund{"r"}).rejected("refund_not_failed");
}

TEST_CASE("refunds: a pending refund is checked every six hours until it ends") {
  captured_payment story;
  story.when(make_refund{"r"}).when(outcome("r", refund_status::pending));
  CHECK(story.wakes_at() == start + 6h);
  story.when_woken();
  CHECK(story.wakes_at() == start + 12h);
  story.when(outcome("r", refund_status::paid));
  CHECK(story.wakes_at() == timestamp{});
}

TEST_CASE("refunds: one from the provider's dashboard pays failed refunds first, and is booked once") {
  captured_payment story;
  story.fail_refund("r", 10);
  story.when(in_dashboard(12));
  CHECK(story.status_of("r") == refund_status::paid);
  CHECK(story.now_held().refunded == dollars(12));
  story.when(in_dashboard(12)).without_effect();
  story.when(outcome("r", refund_status::failed)).without_effect();
  story.when(in_dashboard(12, refund_status::failed));
  CHECK(story.status_of("r") == refund_status::failed);
  CHECK(story.status_of("provider~re-dashboard") == refund_status::failed);
}

TEST_CASE("refunds: the failure of a reversal waits until the reversal is booked") {
  captured_payment story;
  const report_refund failed{"", 0, true, "re-1", dollars(25), refund_status::failed, "declined"};
  story.when(failed).rejected("payment_changed", error_kind::unavailable);
  story.when(reverse{"order-cancelled", ""}).when(failed);
  CHECK(story.status_of("order-cancelled") == refund_status::failed);
}

TEST_CASE("refunds: a lost dispute pays the refund that it blocked, and a late win reopens it") {
  captured_payment story;
  story.when(reverse_unpaid{"order-cancelled", "", "", refund_status::failed, "payment_disputed"}).when(lost(25));
  CHECK(story.status_of("order-cancelled") == refund_status::charged_back);
  CHECK(story.now_held().refunds.size() == 1);
  story.when(lost(0));
  CHECK(story.status_of("order-cancelled") == refund_status::failed);
}

TEST_CASE("refunds: a loss above the remainder is recorded in full") {
  captured_payment story;
  story.when(make_refund{"r", dollars(10)}).when(lost(25));
  story.then({dispute_recorded{lost(25).dispute, 10'00, start},
              refund_made{"charged-back~dp", dollars(15), dollars(0), "dispute_lost", start}});
}

TEST_CASE("refunds: a chargeback that version 0.2.0 booked can be won back") {
  captured_payment story;
  story.when(charge_back{"dp", dollars(25)}).when(lost(0));
  CHECK(story.now_held().refunded == dollars(0));
  CHECK(story.now_held().status == status::captured);
}

TEST_CASE("refunds: while version 0.2.0 is in the cluster, only its events are written") {
  captured_payment story;
  story.facts().put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "5");
  story.when(make_refund{"r"}).then({refund_made{"r", dollars(25), dollars(0), "", start, refund_status::booked}});
  story.when(outcome("r", refund_status::failed)).rejected("cluster_upgrading", error_kind::unavailable);
}

/// The provider's side is counted here from the commands alone.
TEST_CASE("refunds: the books equal the provider's after any sequence of refunds, failures and disputes") {
  for (std::uint32_t seed = 0; seed < 100; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    const auto self = entity_key::trusted("default", "payment", "pay-1");
    const test::known_facts facts;
    auto books = captured_payment().now_held();
    std::int64_t correction = 0, loss = 0;
    std::map<std::string, std::int64_t> paid_out;
    const auto send = [&](const command& sent) {
      const auto events = decide(books, sent, {start, self, 0, "", "", 0, facts});
      if (!events) return false;
      for (const auto& happened : *events) {
        evolve(books, happened);
        if (const auto* fact = std::get_if<refund_updated>(&happened)) correction = fact->correction_minor;
        if (const auto* fact = std::get_if<dispute_recorded>(&happened)) correction = fact->correction_minor;
      }
      return !events->empty();
    };
    for (int step = 0; step < 30; ++step) {
      const auto id = "r" + std::to_string(random() % 4);
      const auto whole = static_cast<std::int64_t>(random() % 30);
      const auto* const known = books.refunds.find(id);
      switch (random() % 4) {
        case 0:
          if (send(make_refund{id, dollars(whole / 3)})) paid_out[id] = dollars(whole / 3).minor;
          break;
        case 1:
          if (known && paid_out.erase(id) > 0) send(outcome(id, refund_status::failed, known->attempt));
          break;
        case 2:
          if (send(retry_refund{id})) paid_out[id] = known->amount.minor;
          break;
        default: send(lost(whole)); loss = dollars(whole).minor;
      }
      auto returned = loss;
      for (const auto& [_, minor] : paid_out) returned += minor;
      const auto booked = books.refunded ? books.refunded->minor : 0;
      REQUIRE(booked + correction == returned);
      REQUIRE((booked >= 0 && booked <= dollars(25).minor));
    }
  }
}

}  // namespace bv::commerce::payment::refund_tests
