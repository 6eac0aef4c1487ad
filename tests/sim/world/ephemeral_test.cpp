// The ephemeral channel between whole nodes, on virtual time.
// covers: runtime/cluster/ephemeral_channel.cpp
#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "runtime/cluster/ephemeral_channel.hpp"
#include "tests/sim/shop.hpp"
#include "tests/sim/world/shop_in_world.hpp"

namespace bv::sim::testing {
using namespace std::chrono_literals;

namespace {

plan plan_of_nodes(std::uint16_t count) {
  plan made{.hosted = hosted()};
  made.where.nodes = made.where.replicas = count;
  return made;
}

struct channel_cluster : shop_in_world {
  explicit channel_cluster(std::uint16_t count) : shop_in_world(plan_of_nodes(count)) {
    for (std::size_t i = 0; i < count; ++i) start(i);
    pass(3s);
  }
  runtime::ephemeral_channel::subscription subscribe(std::size_t number, std::string_view prefix) {
    const auto record = [this, number](std::string_view, bytes_view payload) {
      received.push_back(std::to_string(number) + ":" + bytes(payload));
    };
    auto handle = node(number).actors().ephemeral().subscribe_prefix(prefix, record).value();
    pass(100ms);
    return handle;
  }
  /// Publishes on node 0 and returns the deliveries, sorted.
  std::string publish(std::string_view topic, bytes_view payload) {
    REQUIRE(node(0).actors().ephemeral().publish(topic, payload));
    pass(100ms);
    std::ranges::sort(received);
    std::string all;
    for (const auto& line : std::exchange(received, {})) all += (all.empty() ? "" : " ") + line;
    return all;
  }
  runtime::ephemeral_counts counts() { return node(0).actors().metrics().ephemeral; }
  void isolate_node_1() {
    for (const auto* other : {"n1", "n3"}) {
      world.net().set("n2", other, {.cut = true});
      world.net().set(other, "n2", {.cut = true});
    }
  }

  std::vector<std::string> received;
};

}  // namespace

TEST_CASE("ephemeral messages: a single node delivers to its own subscribers") {
  channel_cluster cluster(1);
  const auto rooms = cluster.subscribe(0, "room/");
  CHECK(cluster.publish("room/1", "a") == "0:a");
}

TEST_CASE("ephemeral messages: only nodes with a matching subscription are sent a message") {
  channel_cluster cluster(3);
  const auto local = cluster.subscribe(0, "room/"), users = cluster.subscribe(2, "user/");
  auto rooms = cluster.subscribe(1, "room/");
  CHECK(cluster.publish("room/1", "a") == "0:a 1:a");
  CHECK(cluster.publish("user/1", "b") == "2:b");
  rooms.reset();
  cluster.pass(100ms);
  CHECK(cluster.publish("room/1", "c") == "0:c");
  CHECK(cluster.counts().published == 3);
  CHECK(cluster.counts().sent == 2);
  CHECK(cluster.counts().delivered == 2);
}

TEST_CASE("ephemeral messages: subscriptions that change during a partition apply after it") {
  for (const auto length : {500ms, 5000ms}) {  // the link survives only the first
    CAPTURE(length.count());
    channel_cluster cluster(3);
    auto rooms = cluster.subscribe(1, "room/");
    cluster.isolate_node_1();
    rooms.reset();
    const auto users = cluster.subscribe(1, "user/");
    cluster.pass(length);
    CHECK(cluster.publish("user/1", "lost").empty());
    cluster.world.net().heal();
    cluster.pass(2s);
    CHECK(cluster.publish("room/1", "a").empty());
    CHECK(cluster.publish("user/1", "b") == "1:b");
    CHECK(cluster.counts().sent == 1);
  }
}

TEST_CASE("ephemeral messages: a restarted node has lost its subscriptions and learns those of the others") {
  channel_cluster cluster(3);
  const auto first = cluster.subscribe(1, "room/"), second = cluster.subscribe(2, "room/");
  for (const std::size_t number : {1, 0}) {
    cluster.node(number).crash(unsynced::lost);
    cluster.start(number);
    cluster.pass(3s);
    const auto sent_before = cluster.counts().sent;
    CHECK(cluster.publish("room/1", "a") == "2:a");
    CHECK(cluster.counts().sent == sent_before + 1);
  }
}

TEST_CASE("ephemeral messages: a burst is dropped once the link has a backlog, and commands continue") {
  channel_cluster cluster(3);
  const auto rooms = cluster.subscribe(1, "room/");
  const bytes payload(runtime::ephemeral_channel::payload_bytes_max, 'x');
  for (int i = 0; i < 100; ++i) REQUIRE(cluster.node(0).actors().ephemeral().publish("room/1", payload));
  const auto receipt = cluster.fill("MUG", 1);
  cluster.pass(1s);
  CHECK(accepted(receipt));
  CHECK(cluster.counts().sent == sim_links::backlog_bytes / payload.size());
  CHECK(cluster.counts().dropped == 100 - cluster.counts().sent);
  CHECK(std::exchange(cluster.received, {}).size() == cluster.counts().sent);
  CHECK(cluster.publish("room/1", "a") == "1:a");
}

TEST_CASE("cluster status: a node reports the transport of each link that is up") {
  channel_cluster cluster(3);
  cluster.isolate_node_1();
  cluster.pass(3s);
  std::vector<std::string> transports;
  const auto status = cluster.node(0).actors().cluster();
  transports.reserve(status.nodes.size());
  for (const auto& peer : status.nodes) transports.push_back(peer.transport);
  CHECK(transports == std::vector<std::string>{"", "", "caf"});
}

}  // namespace bv::sim::testing
