// covers: sim/plan/lots.hpp
#include "sim/plan/crowd.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>

#include "actors/shop/commerce/sim/shelf.hpp"
#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "tests/sim/shop.hpp"

namespace sim_plan_tests {

using namespace bv;
using namespace bv::sim;

namespace {

const std::vector<shelf> one_shelf{{"MUG", 10, 1000}};

std::vector<client_script> crowd_of(const std::string& type, std::uint32_t users, std::uint64_t seed) {
  const plan where{.hosted = hosted(), .where = {.nodes = 2}, .props = to_props(one_shelf)};
  return make_crowd({.type = type, .users = users}, {all_contracts(), where, seed});
}

std::set<std::string> commands_in(const std::vector<client_script>& clients) {
  std::set<std::string> all;
  for (const auto& client : clients)
    for (const auto& step : client.steps)
      if (const auto* ask = std::get_if<ask_step>(&step)) all.insert(ask->command);
  return all;
}

}  // namespace

TEST_CASE(
    "crowd: of every aggregate that there is all commands are sent that somebody may send, and the contract takes "
    "them") {
  for (const auto* type : all_contracts()) {
    CAPTURE(type->name());
    const auto clients = crowd_of(type->name(), 100, 1);
    plan what{.hosted = hosted()};
    what.where.nodes = 2;
    what.props = to_props(one_shelf);
    what.clients = clients;
    for (const auto& wrong : check_scenario(what)) FAIL_CHECK(describe(wrong));
    std::set<std::string> wanted;
    for (const auto& one : type->commands())
      if (!one.internal && one.sender != schema::sender::sagas) wanted.insert(one.name);
    CHECK(commands_in(clients) == wanted);
  }
}

TEST_CASE("crowd: what a client does hangs on the seed and its number only") {
  const auto few = crowd_of("inventory", 5, 7), many = crowd_of("inventory", 9, 7);
  REQUIRE(many.size() == 9);
  CHECK(std::equal(few.begin(), few.end(), many.begin()));
  CHECK(crowd_of("inventory", 5, 8) != few);
}

TEST_CASE("crowd: they meet at few things, which bear the ids that their routes give them") {
  std::set<std::string> entities;
  const auto see = [&](const std::string& type) {
    entities.clear();
    for (const auto& client : crowd_of(type, 20, 1))
      for (const auto& step : client.steps)
        if (const auto* ask = std::get_if<ask_step>(&step)) entities.insert(ask->entity);
    return entities;
  };
  CHECK(see("cart") == std::set<std::string>{"cart/p1", "cart/p2", "cart/p3"});
  CHECK(see("inventory") == std::set<std::string>{"inventory/MUG"});
  CHECK(see("barcode") ==
        std::set<std::string>{"barcode/2000000000015", "barcode/2000000000022", "barcode/2000000000039"});
}

TEST_CASE("crowd: what it has made, and what others deal with, is named again") {
  std::size_t released = 0, own = 0;
  for (const auto& client : crowd_of("inventory", 200, 1)) {
    std::set<std::string> reserved;
    for (const auto& step : client.steps) {
      const auto* ask = std::get_if<ask_step>(&step);
      if (ask == nullptr) continue;
      if (ask->command == "reserve") reserved.insert(ask->body.substr(0, ask->body.find(',')));
      if (ask->command != "release") continue;
      ++released;
      own += reserved.contains(ask->body.substr(0, ask->body.find('}')));
    }
  }
  CHECK(released > 50);
  CHECK(own * 10 > released);
}

TEST_CASE("crowd: nobody begins anything when the chaos is over") {
  const auto read =
      read_scenario("name = \"x\"\n[phases]\nchaos = \"1m\"\n[[crowd]]\ntype = \"barcode\"\nthink = \"0s..2m\"\n",
                    "x.toml", hosted());
  REQUIRE(read.has_value());
  for (std::uint64_t seed = 1; seed <= 20; ++seed)
    for (const auto& client : draw(*read, seed).clients) {
      auto at = client.start;
      for (const auto& step : client.steps)
        if (const auto* wait = std::get_if<wait_step>(&step)) at += wait->time;
      CHECK(at < std::chrono::seconds{61});
    }
}

TEST_CASE("crowd: a scenario names the type, which must be there") {
  const auto read = read_scenario("name = \"x\"\n[[crowd]]\ntype = \"barcode\"\nusers = 4\n", "x.toml", hosted());
  REQUIRE(read.has_value());
  CHECK(draw(*read, 1).clients.size() == 4);
  const auto wrong = read_scenario("name = \"x\"\n[[crowd]]\ntype = \"barcod\"\n", "x.toml", hosted());
  REQUIRE_FALSE(wrong.has_value());
  CHECK(wrong.error().message == "x.toml:3:1: there is no aggregate \"barcod\"; did you mean \"barcode\"?");
  CHECK_FALSE(
      read_scenario("name = \"x\"\n[[crowd]]\ntype = \"cart\"\n[[crowd]]\ntype = \"cart\"\n", "x.toml", hosted())
          .has_value());
}

}  // namespace sim_plan_tests
