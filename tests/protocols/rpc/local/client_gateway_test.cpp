#include "protocols/rpc/local/client_gateway.hpp"

#include <doctest/doctest.h>

#include "tests/protocols/rpc/coupon_node.hpp"

namespace rpc_tests {

using namespace bv;
using namespace bv::rpc;
using namespace bv::rpc::test;

TEST_CASE("client gateway: what only the system sends is refused") {
  coupon_node node;
  local_client client(node.door(), "ann");
  REQUIRE(ask(client, issue("c1")).has_value());
  const auto expired = ask(client, to_coupon("c1", bv::test::coupon::expire{}));
  REQUIRE_FALSE(expired.has_value());
  CHECK(expired.error().code == "unknown_command");
  CHECK(view(client, "c1")->version == 1);
}

TEST_CASE("client gateway: a command id is remembered for the one who used it") {
  coupon_node node;
  local_client ann(node.door(), "ann");
  const auto bob = ann.for_principal("bob");
  const std::string long_id(200, 'x');
  for (const auto& id : {std::string("same"), long_id}) {
    const auto name = "c" + std::to_string(id.size());
    REQUIRE(ask(ann, issue(name, 10, id)).has_value());
    const auto again = ask(ann, issue(name, 10, id));
    REQUIRE(again.has_value());
    CHECK(again->repeated);
    const auto of_another = ask(*bob, issue(name, 10, id));
    REQUIRE_FALSE(of_another.has_value());
    CHECK(of_another.error().code == "coupon_exists");
  }
}

TEST_CASE("client gateway: what is no message is refused before the node sees it") {
  coupon_node node;
  local_client client(node.door(), "ann");
  auto request = issue("c1");
  for (const std::string_view bad : {"", "nonsense", "12345678"}) {
    request.command = bad;
    const auto refused = ask(client, request);
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().code == "malformed_message");
  }
}

TEST_CASE("client gateway: who has shown a token speaks for nobody else") {
  coupon_node node;
  const auto token = edge::dev_token("ann", {"*:any"});
  local_client ann(node.door(), node.door().callers().identify({.wire = "rpc", .token = token}).value());
  auto request = issue("c1");
  request.from.principal = "bob";
  CHECK(ask(ann, request).error().code == "forbidden");
  CHECK(ann.for_principal("bob") == nullptr);
  request.from.principal = "ann";
  CHECK(ask(ann, request).has_value());
}

}  // namespace rpc_tests
