#include "protocols/rpc/local/local_client.hpp"

#include <doctest/doctest.h>

#include "tests/protocols/rpc/coupon_node.hpp"

namespace rpc_tests {

using namespace bv;
using namespace bv::rpc;
using namespace bv::rpc::test;

namespace {

namespace search = bv::test::coupon_search;

struct local_world {
  coupon_node node;
  local_client client{node.door(), "ann"};
};

}  // namespace

TEST_CASE("local client: contracts come by name") {
  local_world world;
  REQUIRE(world.client.aggregates().size() == 2);
  CHECK(world.client.aggregates()[0]->name() == "coupon");
  CHECK(world.client.aggregates()[1]->name() == "coupon_book");
  REQUIRE(world.client.queries().size() == 1);
  CHECK(world.client.queries()[0]->name() == "FindCoupons");
}

TEST_CASE("local client: a command, the state that it leaves and its event") {
  local_world world;
  const auto done = ask(world.client, issue("c1"));
  REQUIRE(done.has_value());
  CHECK(done->version == 1);
  const auto seen = view(world.client, "c1");
  REQUIRE(seen.has_value());
  bv::test::coupon::state state;
  REQUIRE(coupon_contract::decode(seen->state, state).has_value());
  CHECK(state.percent == 10);
  CHECK(state.issued_by == "ann");  // who was named by nobody
  const auto past = answer_of<std::vector<runtime::logged_event>>(
      [&](auto answer) { world.client.history(coupon_key("c1"), 0, 10, std::move(answer)); });
  REQUIRE(past.has_value());
  REQUIRE(past->size() == 1);
  CHECK(past->front().principal == "ann");
}

TEST_CASE("local client: another principal has a client of his own") {
  local_world world;
  const auto bob = world.client.for_principal("bob");
  REQUIRE(ask(*bob, issue("c1")).has_value());
  const auto found = answer_of<bytes>([&](auto answer) {
    bob->ask_query({}, "FindCoupons", encode(search::find_coupons{.min_percent = 1, .limit = 2}), std::move(answer));
  });
  REQUIRE(found.has_value());
  search::coupon_page page;
  REQUIRE(decode(*found, page).has_value());
  CHECK(page.asked_by == "bob");
  CHECK(page.ids.size() == 2);
  const auto past = answer_of<std::vector<runtime::logged_event>>(
      [&](auto answer) { world.client.history(coupon_key("c1"), 0, 10, std::move(answer)); });
  CHECK(past->front().principal == "bob");
}

TEST_CASE("local client: what there is not is named, with what was meant") {
  local_world world;
  const auto query =
      answer_of<bytes>([&](auto answer) { world.client.ask_query({}, "FindCupons", {}, std::move(answer)); });
  REQUIRE_FALSE(query.has_value());
  CHECK(query.error().code == "unknown_query");
  CHECK(query.error().message.find("FindCoupons") != std::string::npos);
  const auto past = answer_of<std::vector<runtime::logged_event>>([&](auto answer) {
    world.client.history(entity_key::trusted("default", "voucher", "v"), 0, 10, std::move(answer));
  });
  REQUIRE_FALSE(past.has_value());
  CHECK(past.error().code == "unknown_type");
}

TEST_CASE("local client: how the node stands is what HTTP says") {
  local_world world;
  const auto told = answer_of<std::string>([&](auto answer) { world.client.cluster(std::move(answer)); });
  REQUIRE(told.has_value());
  CHECK(told->starts_with(R"({"nodes":[{"id":"n1",)"));
}

}  // namespace rpc_tests
