#include "runtime/node/cluster_sight.hpp"

#include <doctest/doctest.h>

#include <chrono>

#include "tests/runtime/charters.hpp"
#include "tests/runtime/hand_clock.hpp"
#include "tests/runtime/kept_net.hpp"

using namespace bv;
using namespace bv::runtime;
using namespace std::chrono_literals;

namespace {

/// The node n1 of three, with two shards.
struct sight_world {
  sight_world() {
    links.connect({});
    for (int i = 0; i < 2; ++i) shards.push_back(std::make_unique<shard_standing>());
    for (const std::uint64_t id : {2, 3}) links.on_link_up(test::hello_of(id, 1));
  }
  void loses_leader(std::size_t shard) { shards.at(shard)->leaderless_since = time.now().ns; }

  test::hand_clock time;
  test::kept_net net;
  note_handler notes = [](const note&) {};
  membership members{test::charter_of(test::three_nodes, 3), {}};
  shard_links links{test::hello_of(1, 1), members, net, time, notes};
  cluster_sight::standings shards;
  const cluster_sight sees{time, members, links, shards, std::chrono::milliseconds{300}};
};

}  // namespace

TEST_CASE("cluster sight: an election is no reason to send requests elsewhere, one that comes to nothing is") {
  sight_world node;
  CHECK(node.sees.check_leaders());
  node.loses_leader(1);
  node.time.advance(200ms);
  CHECK(node.sees.check_members());
  CHECK(node.sees.check_leaders());
  node.time.advance(200ms);
  CHECK(node.sees.check_members());
  REQUIRE_FALSE(node.sees.check_leaders());
  CHECK(node.sees.check_leaders().error().code == "no_leader");
  CHECK(node.sees.check_leaders().error().message.starts_with("1 of 2 shards"));
  CHECK_FALSE(node.sees.leaderless());
  node.time.advance(2s);
  CHECK(node.sees.leaderless());
}

TEST_CASE("cluster sight: without a majority there will be no leader, which is said at once, with who is missing") {
  sight_world node;
  node.links.on_link_down(node_id{2});
  node.loses_leader(0);
  CHECK(node.sees.check_members());
  node.links.on_link_down(node_id{3});
  REQUIRE_FALSE(node.sees.check_members());
  CHECK(node.sees.check_members().error().code == "no_majority");
  CHECK(node.sees.check_members().error().message.ends_with("missing: n2, n3"));
  // As long as all shards are led, nobody is missed.
  node.shards[0]->leaderless_since = 0;
  CHECK(node.sees.check_members());
}
