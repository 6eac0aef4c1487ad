// covers: tools/repl/simulated/watched_client.cpp
#include "tools/repl/simulated/scenario_recording.hpp"

#include <doctest/doctest.h>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"

namespace repl_simulated_tests {

using namespace bv;
using namespace bv::repl;
using namespace std::chrono_literals;
namespace cart = commerce::cart;
namespace order = commerce::order;

namespace {

constexpr std::chrono::steady_clock::time_point begin{1h};
const std::vector<const schema::aggregate_contract*> contracts{&cart::contract::reflection(),
                                                               &order::contract::reflection()};

deed done(std::chrono::milliseconds at, const char* who, const char* type, const char* id) {
  return {.asked_at = begin + at,
          .answered_at = begin + at + 2ms,
          .principal = who,
          .entity = entity_key::trusted("default", type, id)};
}
deed sent(std::chrono::milliseconds at, const char* who, const char* id, const cart::command& what) {
  auto one = done(at, who, "cart", id);
  one.command = cart::contract::encode(what);
  return one;
}
deed saw(std::chrono::milliseconds at, const char* who, order::status status) {
  auto one = done(at, who, "order", "o-1");
  order::state state;
  state.status = status;
  one.state = order::contract::encode(state);
  return one;
}

}  // namespace

TEST_CASE("scenario recording: each principal is a client, with its pauses, and what was refused is optional") {
  auto refused = sent(1500ms, "bob", "bob", cart::checkout{"o-2"});
  refused.refused = error{error_kind::conflict, "cart_empty", "there is nothing in the cart to order", {}};
  const auto people =
      scripts_of({sent(100ms, "ada", "ada", cart::add_item{"MUG", 2}), sent(103ms, "ada", "ada", cart::checkout{"o-1"}),
                  refused, sent(2103ms, "ada", "ada", cart::clear{})},
                 begin, contracts);
  REQUIRE(people.size() == 2);
  CHECK(people[0].name == "ada");
  CHECK(people[0].start == 100ms);
  REQUIRE(people[0].steps.size() == 4);
  CHECK(std::get<sim::ask_step>(people[0].steps[0]).body == R"({"sku":"MUG","quantity":2})");
  CHECK(std::get<sim::ask_step>(people[0].steps[1]).body == R"({"orderId":"o-1"})");
  CHECK(std::get<sim::wait_step>(people[0].steps[2]).time == 1998ms);
  CHECK(std::get<sim::ask_step>(people[1].steps[0]).optional);
  CHECK_FALSE(std::get<sim::ask_step>(people[0].steps[0]).optional);
}

TEST_CASE("scenario recording: whoever looked until he saw something waits for that") {
  const auto people = scripts_of({saw(10ms, "ada", order::status::pending), saw(20ms, "ada", order::status::pending),
                                  saw(900ms, "ada", order::status::paid)},
                                 begin, contracts);
  REQUIRE(people.size() == 1);
  REQUIRE(people[0].steps.size() == 1);
  const auto& look = std::get<sim::await_step>(people[0].steps[0]);
  CHECK(look.entity == "order/o-1");
  CHECK(look.path == "status");
  CHECK(look.values == std::vector<std::string>{"paid"});
  CHECK(look.required);
}

}  // namespace repl_simulated_tests
