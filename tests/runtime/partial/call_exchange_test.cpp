// covers: runtime/partial/shard_calls.cpp
#include "runtime/partial/call_exchange.hpp"

#include <doctest/doctest.h>

#include <deque>
#include <set>

#include "runtime/partial/remote_reads.hpp"
#include "tests/runtime/partial/listed_log.hpp"

namespace bv::runtime::partial_test {
namespace {

using namespace std::chrono_literals;

/// Node 1 calls. Nodes 2 and 3 hold the shard, and respond with their number.
struct three_nodes {
  sim::event_heap time{timestamp{}};
  std::deque<shard_holdings> holdings;
  std::deque<call_exchange> nodes;
  std::vector<node_id> reachable{node_id{2}, node_id{3}};
  std::set<node_id> silent;

  three_nodes() {
    for (std::uint64_t id = 1; id <= 3; ++id) {
      auto& state = holdings.emplace_back(1)[{}];
      state.held = state.serves_reads = id > 1;
      nodes.emplace_back(call_exchange::environment{
          .self = node_id{id},
          .holdings = holdings.back(),
          .send = [this, id](node_id to, auto,
                             frames::content frame) { return deliver(node_id{id}, to, std::move(frame)); },
          .replicas_of = [this](auto) { return reachable; },
          .schedule = [this](duration delay, auto action) { time.after(delay, std::move(action)); },
          .may_wait = [] { return false; }});
      nodes.back().serve("name", [id](auto, const bytes&, const auto& done) { done(std::to_string(id)); });
    }
    holdings[0][{}].source = 2;
  }

  bool deliver(node_id from, node_id to, frames::content frame) {
    if (silent.contains(to)) return true;
    auto& receiver = nodes[to.value - 1];
    if (auto* const call = std::get_if<frames::call>(&frame)) receiver.on_call(from, {}, std::move(*call), {});
    if (auto* const reply = std::get_if<frames::reply>(&frame)) receiver.on_reply(from, std::move(*reply));
    return true;
  }

  /// The response, or the code of the error. Empty if there is none in that time.
  std::string call(duration lasts, std::string_view service = "name") {
    const auto outcome = std::make_shared<std::string>();
    nodes[0].call({}, service, {}, [outcome](const result<bytes>& got) { *outcome = got ? *got : got.error().code; });
    run_for(time, lasts);
    return *outcome;
  }
};

/// Node 1 reads one of 64 shards.
struct remote_shard : three_nodes {
  listed_log log;
  int wake_ups = 0;
  const std::shared_ptr<remote_reads> reads =
      std::make_shared<remote_reads>(storage::shard_id{}, 64, nodes[0], [this](const auto&) { ++wake_ups; });

  remote_shard() { serve_log_reads(nodes[1], log); }
  result<borrowed_page> read(std::uint64_t after) {
    return reads->page({storage::event_offset{after}, log.end({}), 1000, {}});
  }
  /// Reads twice, with time for a call in between.
  result<borrowed_page> fetch(std::uint64_t after) {
    std::ignore = read(after);
    run_for(time, 1ms);
    return read(after);
  }
};

}  // namespace

TEST_CASE("calls: the source of the feed responds") { CHECK(three_nodes().call(1ms) == "2"); }

TEST_CASE("calls: a replica that has less than the caller has seen does not respond") {
  three_nodes cluster;
  cluster.holdings[2].advance({}, storage::log_index{7});
  cluster.holdings[0][{}].source = 3;
  CHECK(cluster.call(1ms) == "3");
  cluster.holdings[0][{}].source = 2;
  CHECK(cluster.call(100ms) == "3");
  cluster.reachable.pop_back();
  CHECK(cluster.call(3s) == "shard_unavailable");
}

TEST_CASE("calls: a silent replica is replaced, and without any the call fails") {
  three_nodes cluster;
  cluster.silent.insert(node_id{2});
  CHECK(cluster.call(3s) == "3");
  cluster.silent.insert(node_id{3});
  CHECK(cluster.call(7s) == "shard_unavailable");
  cluster.reachable.clear();
  CHECK(cluster.call(3s) == "shard_unavailable");
}

TEST_CASE("calls: a call outlasts a moment in which no replica is heard") {
  three_nodes cluster;
  const auto replicas = std::exchange(cluster.reachable, {});
  cluster.time.after(300ms, [&] { cluster.reachable = replicas; });
  CHECK(cluster.call(400ms) == "2");
}

TEST_CASE("calls: a response is discarded if its replica has released the shard meanwhile") {
  three_nodes cluster;
  cluster.nodes[1].serve("name", [&](auto, const bytes&, const auto& done) {
    cluster.holdings[1].set_serves_reads({}, false);
    done(bytes("nothing found"));
  });
  CHECK(cluster.call(100ms) == "3");
}

TEST_CASE("calls: an error of the service is returned, and a closed exchange rejects calls") {
  three_nodes cluster;
  cluster.nodes[1].serve("name", [](auto, const bytes&, const auto& done) {
    done(failure(error_kind::not_found, "offset_dropped", "dropped"));
  });
  CHECK(cluster.call(1ms) == "offset_dropped");
  cluster.nodes[0].close();
  CHECK(cluster.call({}) == "stopping");
}

TEST_CASE("remote reads: an actor's read is pending until the page is there, also while no replica responds") {
  three_nodes cluster;
  listed_log log;
  for (const auto* const type : {"cart", "order", "cart", "cart"}) log.add(type);
  serve_log_reads(cluster.nodes[1], log);
  int wake_ups = 0;
  const auto reads =
      std::make_shared<remote_reads>(storage::shard_id{}, 1, cluster.nodes[0], [&](const auto&) { ++wake_ups; });
  const std::vector<event_interest> carts{{"cart"}};
  const auto read = [&] { return reads->page({storage::event_offset{1}, storage::event_offset{3}, 1000, carts}); };

  const auto replicas = std::exchange(cluster.reachable, {});
  CHECK(is_pending(read().error()));
  run_for(cluster.time, 3s);
  CHECK(is_pending(read().error()));
  CHECK(wake_ups == 0);
  cluster.reachable = replicas;
  reads->expire(1'000);
  reads->expire(2'000);
  CHECK(wake_ups == 1);

  CHECK(is_pending(read().error()));
  run_for(cluster.time, 1ms);
  CHECK(wake_ups == 2);
  const auto page = read();
  REQUIRE((page && page->events.size() == 1));
  CHECK(page->events[0].payload == "payload 3");
  CHECK(page->through.value == 3);
}

TEST_CASE_FIXTURE(remote_shard, "remote reads: only a few pages wait for their readers") {
  for (int i = 0; i < 100; ++i) log.add("cart");
  for (std::uint64_t after = 0; after < 100; ++after) REQUIRE_FALSE(read(after));
  run_for(time, 1ms);
  CHECK(wake_ups == 8);
  CHECK_FALSE(fetch(99));

  SUBCASE("a page that is taken makes room, and wakes the readers that had none") {
    CHECK(read(0));
    CHECK(wake_ups == 9);
    CHECK(fetch(99));
  }
  SUBCASE("readers that are gone do not keep the room") {
    reads->expire(1);
    CHECK(fetch(99));
  }
}

TEST_CASE_FIXTURE(remote_shard, "remote reads: a local page that is too large for a response is sent in pieces") {
  for (int i = 0; i < 30; ++i) {
    log.add("picture");
    log.events.back().payload.resize(std::size_t{1} << 20);
  }
  for (std::uint64_t after = 0; after < log.events.size();) {
    const auto page = fetch(after);
    REQUIRE(page);
    CHECK(page->events.size() <= 4);
    for (const auto& event : page->events) CHECK(event.offset.value == ++after);
    REQUIRE(page->through.value == after);
  }
}

}  // namespace bv::runtime::partial_test
