#include "actors/shop/commerce/sim/unknown_goods.hpp"

#include <doctest/doctest.h>

using namespace bv::sim;
using namespace std::chrono_literals;

namespace {

plan shop_with(std::vector<client_step> steps) {
  plan made;
  made.props = to_props({{"MUG", 1, 1000}, {"TEAPOT", 1, 1000}});
  made.clients = {{"ada", "", {}, 0, std::move(steps)}};
  return made;
}

ask_step add(std::string sku) { return {"cart/ada", "addItem", "{\"sku\": \"" + sku + "\"}", 1, false}; }

std::string only_unknown(const plan& what) {
  const auto found = unknown_goods(what);
  REQUIRE(found.size() == 1);
  CHECK(found.front().code == "plan_goods");
  return bv::describe(found.front());
}

}  // namespace

TEST_CASE("goods: who names what is on a shelf is left in peace") {
  CHECK(unknown_goods(shop_with({add("MUG"), await_step{"inventory/TEAPOT", "available", {"1"}, 1s, true},
                                 view_step{"product/p-MUG"}}))
            .empty());
}

TEST_CASE("goods: a SKU that nothing makes is told with its step and the nearest that there is") {
  const auto said = only_unknown(shop_with({wait_step{1s}, add("MUGG")}));
  CHECK(said.find("\"MUGG\"; did you mean \"MUG\"?") != said.npos);
  CHECK(said.find("optional = true") != said.npos);
  CHECK(said.ends_with("(client ada, step 2)"));
  CHECK(only_unknown(shop_with({add("SPOON-17")})).find("did you mean") == std::string::npos);
}

TEST_CASE("goods: wherever a step names them") {
  CHECK(
      only_unknown(shop_with({ask_step{"inventory/MGU", "receive", R"({"quantity": 1})", 1, false}})).find("\"MUG\"") !=
      std::string::npos);
  CHECK(only_unknown(shop_with({ask_step{"order/o-1", "acceptRefund",
                                         R"({"lines": [{"sku": "MUG"}, {"sku": "TEPOT"}]})", 1, false}}))
            .find("\"TEAPOT\"") != std::string::npos);
  CHECK(only_unknown(shop_with({await_step{"inventory/MUGG", "available", {"1"}, 1s, false}})).find("\"MUG\"") !=
        std::string::npos);
  CHECK(only_unknown(shop_with({ask_step{"product/p-MUGG", "remove", "{}", 1, false}})).find("\"p-MUG\"") !=
        std::string::npos);
  auto what = shop_with({});
  what.expectations = {{"inventory/MUGG", "available", {"1"}}};
  CHECK(only_unknown(what).ends_with("(expectation 1)"));
  what = shop_with({});
  what.faults = {{{.on_event = trigger::event_match{"inventory.initialised", "", "sku", "MUGG", 1}}, 0, crash_fault{}}};
  CHECK(only_unknown(what).ends_with("(fault 1 (crash))"));
}

TEST_CASE("goods: a step that may be refused may name anything") {
  auto wish = add("MUGG");
  wish.optional = true;
  CHECK(unknown_goods(shop_with({wish})).empty());
}

TEST_CASE("goods: products that a client creates are there, and what will be seen only then is not judged") {
  const ask_step creates{"product/p-1", "create", R"({"sku": "SPOON", "name": "Spoon"})", 1, false};
  CHECK(
      unknown_goods(shop_with({creates, add("SPOON"), ask_step{"product/p-1", "remove", "{}", 1, false}, add("{sku}")}))
          .empty());
}
