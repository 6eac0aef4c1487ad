#include "runtime/cluster/bootstrap.hpp"

#include <doctest/doctest.h>

#include "tests/runtime/charters.hpp"

using namespace bv;
using namespace bv::runtime;

namespace {

/// Keeps what is sent.
class sent_frames final : public interconnect {
 public:
  result<void> start(const node_hello&, interconnect_listener&) override { return {}; }
  void announce(const node_hello&) override {}
  void connect(std::vector<std::string>) override {}
  void disconnect(node_id) override {}
  bool send(node_id to, bytes frame) override {
    frames::frame one;
    REQUIRE(frames::decode(frame, one).has_value());
    asked.emplace_back(to, std::holds_alternative<frames::ask_charter>(one.content));
    return true;
  }
  bool send_ephemeral(node_id, bytes) override { return false; }
  std::string_view transport(node_id) const override { return "caf"; }
  bool dials(node_id other) const override { return other != not_a_seed; }
  void stop() override { stopped = true; }
  node_id not_a_seed;
  bool stopped = false;
  std::vector<std::pair<node_id, bool>> asked;
};

struct bootstrap_world {
  explicit bootstrap_world(std::uint64_t self, std::size_t seeds = 3) : bootstrap_world(test::hello_of(self), seeds) {}
  explicit bootstrap_world(const node_hello& self, std::size_t seeds = 3)
      : begins(self, net, {.shards = 4, .replicas = 3, .seeds = seeds, .cluster = 99},
               [this](const note& said) { noted.emplace_back(said.message); }) {}
  void charter_comes(const charter& one, bool admitted = false, std::vector<founder> members = {},
                     std::vector<std::uint64_t> reached = {}) {
    begins.on_frame(node_id{2}, frames::encode(frames::frame{
                                    0, frames::welcome{one, admitted, std::move(members), std::move(reached), {}}}));
  }
  std::string refusal() const {
    REQUIRE(begins.outcome().has_value());
    REQUIRE_FALSE(begins.outcome()->has_value());
    return begins.outcome()->error().code;
  }

  sent_frames net;
  std::vector<std::string> noted;
  bootstrap begins;
};

}  // namespace

TEST_CASE("bootstrap: the first by name writes the charter once all seeds are there") {
  bootstrap_world world(1);
  world.begins.on_link_up(test::hello_of(3));
  CHECK_FALSE(world.begins.outcome());
  CHECK(world.begins.waits_for() == "waiting for the seeds: 1 of 2 reached (n3)");
  CHECK(world.begins.missing({"n1", "n2", "n3"}) == std::vector<std::string>{"n2"});
  world.begins.on_link_up(test::hello_of(2));
  REQUIRE(world.begins.outcome().has_value());
  CHECK((**world.begins.outcome()).members.empty());
  const auto made = (**world.begins.outcome()).founded;
  CHECK(made.cluster == 99);
  CHECK(made.founders == test::charter_of(test::three_nodes, 3).founders);
  CHECK(founded_by(made, node_id{2}));
  CHECK_FALSE(founded_by(made, node_id{4}));
}

TEST_CASE("bootstrap: a node that dials in does not count as a seed") {
  bootstrap_world world(1);
  world.net.not_a_seed = node_id{4};
  auto visitor = test::hello_of(4);
  SUBCASE("it wants to join") {}
  SUBCASE("it has a log") { visitor.has_log = true; }
  SUBCASE("it belongs to another cluster") { visitor.cluster = 7; }
  world.begins.on_link_up(visitor);
  world.begins.on_link_up(test::hello_of(2));
  CHECK_FALSE(world.begins.outcome());
  CHECK(world.begins.waits_for() == "waiting for the seeds: 1 of 2 reached (n2)");
  world.begins.on_link_up(test::hello_of(3));
  REQUIRE(world.begins.outcome().has_value());
  CHECK((**world.begins.outcome()).founded.founders == test::charter_of(test::three_nodes, 3).founders);
  CHECK(world.net.asked.empty() == (visitor.cluster == 0));
}

TEST_CASE("bootstrap: a node that dials in is believed only if an operator has admitted this node") {
  const auto cluster = test::charter_of(test::three_nodes, 3);
  const std::vector<founder> members{{2, "n2", "n2"}, {4, "n4", "n4"}};
  bootstrap_world world(4, 0);
  world.net.not_a_seed = node_id{2};
  world.begins.on_link_up(test::hello_of(2, 1));
  CHECK(world.net.asked.size() == 1);
  world.charter_comes(cluster);
  world.charter_comes(test::charter_of(test::three_nodes, 5));
  CHECK_FALSE(world.begins.outcome());
  CHECK(world.noted.empty());
  world.charter_comes(cluster, true, members);
  REQUIRE(world.begins.outcome().has_value());
  CHECK(**world.begins.outcome() == found_cluster{cluster, members});

  bootstrap_world listed_as_founder(1);
  listed_as_founder.net.not_a_seed = node_id{2};
  listed_as_founder.charter_comes(cluster, true);
  CHECK_FALSE(listed_as_founder.begins.outcome());
}

TEST_CASE("bootstrap: a seed that went away again is missing") {
  bootstrap_world world(1);
  world.begins.on_link_up(test::hello_of(3));
  world.begins.on_link_down(node_id{3});
  world.begins.on_link_up(test::hello_of(2));
  CHECK_FALSE(world.begins.outcome());
}

TEST_CASE("bootstrap: the others wait until somebody has a cluster, and ask until they are answered") {
  bootstrap_world world(2);
  world.begins.on_link_up(test::hello_of(1));
  world.begins.on_link_up(test::hello_of(3));
  CHECK_FALSE(world.begins.outcome());
  CHECK(world.net.asked.empty());
  world.begins.on_link_up(test::hello_of(1, 99));
  CHECK(world.net.asked == std::vector<std::pair<node_id, bool>>{{node_id{1}, true}});
  world.begins.tick();
  CHECK(world.net.asked.size() == 2);
  world.charter_comes(test::charter_of(test::three_nodes, 3));
  CHECK(**world.begins.outcome() == found_cluster{test::charter_of(test::three_nodes, 3), {}});
  world.begins.tick();
  CHECK(world.net.asked.size() == 2);
}

TEST_CASE("bootstrap: where a cluster is known nobody founds another, though all seeds are there") {
  bootstrap_world world(1);
  world.begins.on_link_up(test::hello_of(2, 7));
  world.begins.on_link_up(test::hello_of(3));
  CHECK_FALSE(world.begins.outcome());
  CHECK(world.net.asked.size() == 2);
}

TEST_CASE("bootstrap: a seed that has a log begins the cluster with it, whatever its name") {
  auto elder = test::hello_of(3);
  elder.has_log = true;
  bootstrap_world first(1);
  first.begins.on_link_up(test::hello_of(2));
  first.begins.on_link_up(elder);
  CHECK_FALSE(first.begins.outcome());
  bootstrap_world last(elder);
  last.begins.on_link_up(test::hello_of(1));
  CHECK_FALSE(last.begins.outcome());
  last.begins.on_link_up(test::hello_of(2));
  REQUIRE(last.begins.outcome().has_value());
  const auto made = (**last.begins.outcome()).founded;
  CHECK(made.history == 3);
  CHECK(made.founders == test::charter_of(test::three_nodes, 3).founders);
  first.charter_comes(made);
  CHECK((**first.begins.outcome()).founded == made);
}

TEST_CASE("bootstrap: two seeds that have logs don't found together, and say which they are") {
  auto elder = test::hello_of(1), other = test::hello_of(3);
  elder.has_log = other.has_log = true;
  bootstrap_world world(elder);
  world.begins.on_link_up(other);
  CHECK(world.refusal() == "histories_differ");
  CHECK(world.begins.outcome()->error().message.find("n3") != std::string::npos);
  bootstrap_world empty(2);
  empty.begins.on_link_up(elder);
  empty.begins.on_link_up(other);
  CHECK_FALSE(empty.begins.outcome());
}

TEST_CASE("bootstrap: part 1 of a restore founds with the other parts, in their order and with the greatest term") {
  const auto with_part = [](std::uint64_t node, std::uint16_t number) {
    auto hello = test::hello_of(node);
    hello.has_log = true;
    hello.part = {number, 3, 77, storage::term_number{node * 10}};
    return hello;
  };
  bootstrap_world first(with_part(2, 1)), last(with_part(1, 3));
  last.begins.on_link_up(with_part(2, 1));
  last.begins.on_link_up(with_part(3, 2));
  CHECK_FALSE(last.begins.outcome());
  first.begins.on_link_up(with_part(1, 3));
  auto second = with_part(3, 2);

  SUBCASE("they fit") {
    first.begins.on_link_up(second);
    const auto made = first.begins.outcome().value().value().founded;
    CHECK(made.history_term == 30);
    CHECK(history_founder(made, storage::shard_id{0}) == node_id{2});
    CHECK(history_founder(made, storage::shard_id{1}) == node_id{3});
    CHECK(history_founder(made, storage::shard_id{2}) == node_id{1});
    last.charter_comes(made);
    CHECK(last.begins.outcome().value().value().founded == made);
    return;
  }
  SUBCASE("one is of another restore") { second.part.fingerprint = 78; }
  SUBCASE("one is there twice") { second.part.number = 3; }
  SUBCASE("one is of another number of nodes") { second.part.count = 4; }
  SUBCASE("a seed has none") { second = test::hello_of(3); }
  first.begins.on_link_up(second);
  CHECK(first.refusal() == "restore_parts_differ");
}

TEST_CASE("bootstrap: who has a log of its own does not join, and is told how a backup is restored over a cluster") {
  auto elder = test::hello_of(1);
  elder.has_log = true;
  bootstrap_world joins(elder, 0);
  CHECK(joins.begins.waits_for() == "waiting for a node of the cluster to join");
  joins.charter_comes(test::charter_of(test::three_nodes, 3));
  CHECK(joins.refusal() == "log_not_empty");
  auto stranger = test::hello_of(4);
  stranger.has_log = true;
  bootstrap_world restored(stranger);
  restored.charter_comes(test::charter_of(test::three_nodes, 3));
  CHECK(restored.refusal() == "not_a_member");
  CHECK(restored.begins.outcome()->error().message.find("backup") != std::string::npos);
}

TEST_CASE("bootstrap: who is no seed never founds") {
  bootstrap_world world(1, 0);
  world.begins.on_link_up(test::hello_of(2));
  world.begins.on_link_up(test::hello_of(3));
  CHECK_FALSE(world.begins.outcome());
}

TEST_CASE("bootstrap: a folder that the charter does not name asks until it is let in, and says how once") {
  bootstrap_world world(4, 0);
  world.begins.on_link_up(test::hello_of(2, 1));
  const auto asked = world.net.asked.size();
  const std::vector<founder> now{{2, "n2", "n2"}, {5, "n5", "n5"}};
  for (int i = 0; i < 2; ++i) {
    world.charter_comes(test::charter_of(test::three_nodes, 3), false, now);
    CHECK_FALSE(world.begins.outcome());
  }
  CHECK(world.noted.size() == 1);
  CHECK(world.noted.front().find("bv admin join n4`") != std::string::npos);
  CHECK(world.begins.waits_for().starts_with("waiting for an operator"));
  world.begins.tick();
  CHECK(world.net.asked.size() > asked);
  world.charter_comes(test::charter_of(test::three_nodes, 3), true, now);
  REQUIRE(world.begins.outcome().has_value());
  CHECK(**world.begins.outcome() == found_cluster{test::charter_of(test::three_nodes, 3), now});
}

TEST_CASE("bootstrap: a folder that was lost and made anew is told to have itself replaced") {
  bootstrap_world world(4);
  world.charter_comes(test::charter_of(test::three_nodes, 3), false, {{1, "n1", "n1"}, {9, "n4", "n4"}});
  REQUIRE(world.noted.size() == 1);
  CHECK(world.noted.front().find("bv admin replace n4`") != std::string::npos);
}

TEST_CASE("bootstrap: a folder under the name of a node that lives is told so, once, whatever others say") {
  bootstrap_world world(4);
  for (int i = 0; i < 2; ++i) {
    world.charter_comes(test::charter_of(test::three_nodes, 3), false, {{1, "n1", "n1"}, {9, "n4", "there:1"}}, {1, 9});
    world.charter_comes(test::charter_of(test::three_nodes, 3), false, {{1, "n1", "n1"}, {9, "n4", "there:1"}}, {1});
  }
  REQUIRE(world.noted.size() == 2);
  CHECK(world.noted.front().find("node n4 is alive at there:1") != std::string::npos);
  CHECK(world.noted.front().find("a different [node] id") != std::string::npos);
  CHECK(world.noted.back().find("was lost and recreated") != std::string::npos);
}

TEST_CASE("bootstrap: a config that contradicts the cluster is refused") {
  bootstrap_world world(1);
  world.charter_comes(test::charter_of(test::three_nodes, 5));
  CHECK(world.refusal() == "cluster_mismatch");
}

TEST_CASE("bootstrap: a node joins a cluster that was founded with other replicas") {
  bootstrap_world world(4, 0);
  world.charter_comes(test::charter_of(test::three_nodes, 1), true);
  REQUIRE(world.begins.outcome().has_value());
  CHECK(world.begins.outcome()->has_value());
}

TEST_CASE("bootstrap: two nodes of one name don't found together") {
  bootstrap_world world(1);
  CHECK(world.begins.admit(test::hello_of(1)).has_value());
  auto impostor = test::hello_of(8);
  impostor.name = "n1";
  CHECK(world.begins.admit(impostor).error().code == "name_taken");
  world.begins.on_link_up(test::hello_of(2));
  impostor.name = "n2";
  CHECK_FALSE(world.begins.admit(impostor).has_value());
  CHECK(world.begins.admit(test::hello_of(2)).has_value());
}

TEST_CASE("bootstrap: one that is given up half way is called no more") {
  sent_frames net;
  {
    bootstrap begins(test::hello_of(1), net, {}, [](const note&) {});
    begins.on_link_up(test::hello_of(3));
    CHECK_FALSE(net.stopped);
  }
  CHECK(net.stopped);
}
