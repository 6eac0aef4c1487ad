// covers: docs/examples/clients/cart.cpp (tests/e2e/client_library_test.py builds and runs it)
#include "protocols/rpc/json_client.hpp"

#include <doctest/doctest.h>

#include <future>

#include "tests/protocols/rpc/served_coupons.hpp"

namespace rpc_tests {

using namespace bv;
using namespace bv::rpc;
using namespace bv::rpc::test;

TEST_CASE("JSON client: a command, its state, its event, a query") {
  served_coupons world;
  const auto client = json_client::connect(address_of(*world.served), {.principal = "ann"});
  REQUIRE(client.has_value());
  auto& node = **client;
  std::promise<json_event> told;
  const auto following = node.follow({"coupon"}, {}, [&](const json_event& event) { told.set_value(event); });
  CHECK(*node.ask("coupon/c1", "issue", R"({"percent":10})", "once") ==
        R"({"type":"coupon","id":"c1","version":1,"events":["promo.coupon.issued.v1"],"location":"/api/coupons/c1"})");
  CHECK(node.state("coupon/c1")->find(R"("percent":10)") != std::string::npos);
  const auto event = told.get_future().get();
  CHECK(event.envelope.find(R"("producer":"n1")") != std::string::npos);
  CHECK_FALSE(event.cursor.empty());
  CHECK(*node.query("FindCoupons", R"({"limit":1})") == R"({"ids":["c1"],"askedBy":"ann"})");
  CHECK(node.cluster()->starts_with("{"));
}

TEST_CASE("JSON client: a command's event is in the trace that its sender names") {
  served_coupons world;
  const auto client = json_client::connect(address_of(*world.served), {.principal = "ann"});
  REQUIRE(client.has_value());
  std::promise<json_event> received;
  const auto following = (*client)->follow({"coupon"}, {}, [&](const json_event& event) { received.set_value(event); });
  const std::string trace_id = "4bf92f3577b34da6a3ce929d0e0e4736";
  REQUIRE((*client)
              ->send("coupon/c1", "issue", R"({"percent":10})", {}, "00-" + trace_id + "-00f067aa0ba902b7-01")
              .has_value());
  CHECK(received.get_future().get().envelope.find(R"("traceId":")" + trace_id) != std::string::npos);
}

TEST_CASE("JSON client: what is not there is named, with what was meant") {
  served_coupons world;
  const auto client = json_client::connect(address_of(*world.served));
  REQUIRE(client.has_value());
  auto& node = **client;
  CHECK(node.ask("cupon/c1", "issue", "{}").error().message.find("did you mean 'coupon'?") != std::string::npos);
  CHECK(node.ask("coupon/c1", "isue", "{}").error().message.find("did you mean 'issue'?") != std::string::npos);
  CHECK(node.ask("coupon/c1", "expire", "{}").error().code == "unknown_command");
  CHECK(node.ask("coupon/c1", "issue", R"({"percent":91})").error().code == "above_max");
  CHECK(node.ask("coupon", "issue", "{}").error().code == "bad_entity");
  CHECK(node.state("coupon/c1").error().code == "not_found");
  CHECK(node.query("FindCupons", "{}").error().code == "unknown_query");
}

TEST_CASE("JSON client: what a command makes has an id, and one of the caller's own is taken once") {
  served_coupons world;
  const auto client = json_client::connect(address_of(*world.served), {.principal = "ann"});
  REQUIRE(client.has_value());
  auto& node = **client;
  REQUIRE(node.ask("coupon/c1", "issue", R"({"percent":10})").has_value());
  const auto made = node.ask("coupon/c1", "redeem", R"({"order":"o1"})", "k1");
  REQUIRE(made.has_value());
  CHECK(made->find(R"("location":"/api/coupons/c1/redemptions/)") != std::string::npos);
  CHECK(node.ask("coupon/c1", "redeem", R"({"order":"o1"})", "k1") == made);
  const auto own = node.ask("coupon/c1", "redeem", R"({"order":"o2","redemptionId":"mine"})");
  REQUIRE(own.has_value());
  CHECK(own->find(R"("redemptionId":"mine","location":"/api/coupons/c1/redemptions/mine")") != std::string::npos);
  CHECK(node.ask("coupon/c1", "redeem", R"({"order":"o2","redemptionId":"mine"})") == own);
  CHECK(node.ask("coupon/c1", "redeem", R"({"order":"o3","redemptionId":"mine"})").error().code == "id_taken");
  CHECK(node.ask("coupon/c1", "redeem", R"({"order":"o3","redemptionId":"mine~2"})").error().code == "bad_id");
}

}  // namespace rpc_tests
