#include "protocols/rpc/client/cluster_client.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <string>

#include "tests/protocols/rpc/served_coupons.hpp"

namespace bv::rpc::test {
namespace {

/// Two unrelated nodes, so that a response shows which of them got the request. Only "b" has the coupon "led".
struct hinted_nodes {
  hinted_nodes() {
    REQUIRE(answer_of<runtime::receipt>([&](auto answer) { b.local->entities().ask(issue("led"), answer); }));
    auto made = cluster_client::connect(address_of(*a.served), {.principal = "ann"}, {{"b", address_of(*b.served)}});
    REQUIRE(made);
    client = *std::move(made);
  }

  static server_options hinting() {
    server_options how;
    how.leader_of = [](const entity_key& entity) { return entity.id() == "led" ? "b" : "unknown"; };
    return how;
  }

  [[nodiscard]] result<runtime::entity_view> read(std::string_view id) const {
    return answer_of<runtime::entity_view>([&](auto answer) { client->view({.entity = coupon_key(id)}, answer); });
  }

  void read_until_version(std::uint64_t version) const {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{20};
    for (auto seen = read("led"); !seen || seen->version != version; seen = read("led"))
      REQUIRE(std::chrono::steady_clock::now() < deadline);
  }

  served_coupons a{hinting()}, b{hinting()};
  std::unique_ptr<cluster_client> client;
};

}  // namespace

TEST_CASE("cluster client: an entity's requests go to its leader, if the caller has given that node's address") {
  hinted_nodes nodes;
  CHECK(nodes.read("led")->version == 0);
  nodes.read_until_version(1);
  const auto send = [&](std::string_view id) {
    return answer_of<runtime::receipt>([&](auto answer) { nodes.client->ask(issue(id), answer); });
  };
  CHECK_FALSE(send("led"));  // "b" has issued it already
  CHECK(send("other"));
  CHECK(nodes.read("other")->version == 1);
  CHECK(view(*nodes.b.local, "other")->version == 0);
}

TEST_CASE("cluster client: requests go to the first node while the leader is down") {
  hinted_nodes nodes;
  nodes.read_until_version(1);
  nodes.b.served.reset();
  nodes.read_until_version(0);
  for (int i = 0; i < 20; ++i) CHECK(nodes.read("led"));
}

}  // namespace bv::rpc::test
