#include "actors/shared/processor/authorization.hpp"

#include <doctest/doctest.h>

using namespace bv;
using namespace bv::processor;

namespace {

const common::money price{25'00, "USD"};

response response_to(std::string_view order_id, const mock_options& options = {}, std::uint32_t attempt = 1,
                     std::int64_t cents = 25'00) {
  return decide_authorization(order_id, {cents, "USD"}, attempt, options).behaviour;
}

int count(response wanted, const mock_options& options) {
  int found = 0;
  for (int i = 0; i < 10'000; ++i) found += response_to("order-" + std::to_string(i), options) == wanted ? 1 : 0;
  return found;
}

}  // namespace

TEST_CASE("processor: nine of ten orders are approved") {
  CHECK(count(response::approve, {}) == doctest::Approx(9'000).epsilon(0.02));
  CHECK(count(response::decline, {}) == doctest::Approx(1'000).epsilon(0.1));
}

TEST_CASE("processor: the order's id and the seed decide, not the attempt or the amount") {
  for (int i = 0; i < 100; ++i) {
    const auto id = "order-" + std::to_string(i);
    CHECK(response_to(id) == response_to(id, {}, 3, 1));
  }
  mock_options other;
  other.seed = 1;
  int differ = 0;
  for (int i = 0; i < 1'000; ++i) {
    const auto id = "order-" + std::to_string(i);
    differ += response_to(id) != response_to(id, other) ? 1 : 0;
  }
  CHECK(differ > 50);
}

TEST_CASE("processor: an approval has the same code every time, another order another") {
  const auto first = decide_authorization("a~approve", price, 1, {});
  CHECK(first.authorization_code == decide_authorization("a~approve", price, 2, {}).authorization_code);
  CHECK(first.authorization_code != decide_authorization("b~approve", price, 1, {}).authorization_code);
  CHECK(decide_authorization("a~decline", price, 1, {}).authorization_code.empty());
  CHECK(decide_authorization("a~decline", price, 1, {}).reason == "payment_declined");
}

TEST_CASE("processor: it can be told to fail, hang and be slow for a share of the orders") {
  mock_options options;
  options.hang_percent = 20;
  options.fail_percent = 25;
  options.slow_percent = 100;
  CHECK(count(response::hang, options) == doctest::Approx(2'000).epsilon(0.1));
  CHECK(count(response::fail, options) == doctest::Approx(2'000).epsilon(0.1));
  CHECK(decide_authorization("order-1", price, 1, options).after == options.slow_answer_after);
  CHECK(decide_authorization("order-1", price, 1, {}).after == duration::zero());
}

TEST_CASE("processor: a fault passes after some attempts, and the order is approved") {
  CHECK(response_to("order~fail", {}, 1) == response::fail);
  CHECK(response_to("order~fail", {}, 2) == response::fail);
  CHECK(response_to("order~fail", {}, 3) == response::approve);
}

TEST_CASE("processor: a mark in the order's id decides") {
  mock_options nobody;
  nobody.approve_percent = 0;
  CHECK(response_to("x~approve", nobody) == response::approve);
  CHECK(response_to("x~decline") == response::decline);
  CHECK(response_to("x~hang") == response::hang);
  const auto slow = decide_authorization("x~approve~slow", price, 1, {});
  CHECK(slow.behaviour == response::approve);
  CHECK(slow.after == std::chrono::seconds{3});
}

TEST_CASE("processor: the cents decide only if it is told so") {
  mock_options options;
  options.cents_decide = true;
  CHECK(response_to("order-1", options, 1, 10'91) == response::decline);
  CHECK(response_to("order-1", options, 1, 10'93) == response::fail);
  CHECK(response_to("order-1", options, 1, 10'94) == response::hang);
  CHECK(response_to("order-1", options, 1, 10'95) == response::approve);
  CHECK(decide_authorization("order-1", {10'92, "USD"}, 1, options).after == options.slow_answer_after);
  CHECK(response_to("order-1", {}, 1, 10'94) == response_to("order-1"));
}

TEST_CASE("processor: each response has a name") {
  CHECK(to_string(response::approve) == "approve");
  CHECK(to_string(response::decline) == "decline");
  CHECK(to_string(response::fail) == "fail");
  CHECK(to_string(response::hang) == "hang");
}
