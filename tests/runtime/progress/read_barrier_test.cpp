// covers: runtime/progress/read_barrier.cpp
#include "tests/runtime/order/skewed_cluster.hpp"
#include "tests/seeds.hpp"

namespace bv::test {
namespace {

using namespace std::chrono_literals;

struct barrier_cluster : skewed_cluster {
  explicit barrier_cluster(std::uint64_t seed) : skewed_cluster(seed) {
    start_all();
    pass(5s);
    for (const auto& started : members) REQUIRE(started.node->cluster().feature_level == runtime::own_feature_level());
  }

  result<void> wait_until_current(member& queried) {
    std::optional<result<void>> current;
    queried.node->entities().when_current({}, [&](result<void> outcome) { current = std::move(outcome); });
    run_until([&] { return current.has_value(); });
    return *current;
  }

  void isolate(const member& isolated) {
    for (const auto& other : members) {
      net.set(isolated.hello.address, other.hello.address, {.cut = true});
      net.set(other.hello.address, isolated.hello.address, {.cut = true});
    }
  }
};

TEST_CASE("read barrier: an idle cluster passes it in one round trip, also without one of its nodes") {
  barrier_cluster cluster(1);
  const auto check_round_trip = [&] {
    const auto began = cluster.time.now();
    CHECK(cluster.wait_until_current(cluster.members[0]));
    CHECK(cluster.time.now() - began <= 8ms);
  };
  check_round_trip();
  cluster.crash(cluster.members[2]);
  cluster.pass(5s);
  check_round_trip();
}

TEST_CASE("read barrier: every node sees an acknowledged write without waiting for a heartbeat") {
  barrier_cluster cluster(1);
  duration waited{};
  constexpr int writes = 60;
  for (int i = 0; i < writes; ++i) {
    REQUIRE(cluster.add(cluster.any()));
    auto& queried = cluster.any();
    const auto began = cluster.time.now();
    REQUIRE(cluster.wait_until_current(queried));
    waited += cluster.time.now() - began;
    CHECK(sequence_of(*queried.node).ends_with(" " + std::to_string(cluster.sent)));
  }
  // A round trip takes 6 ms. The second one closes the time for the causal read model.
  CHECK(waited / writes < 15ms);
}

TEST_CASE("read barrier: a node that was isolated misses no write, whatever it still leads") {
  for (std::uint64_t seed = 1; seed <= seed_count(10); ++seed) {
    CAPTURE(seed);
    barrier_cluster cluster(seed);
    auto& isolated = cluster.members[0];
    cluster.isolate(isolated);
    CHECK_FALSE(cluster.wait_until_current(isolated));
    std::vector<std::int64_t> acknowledged;
    for (int i = 0; i < 12; ++i)
      if (cluster.add(cluster.members[1])) acknowledged.push_back(cluster.sent);
    REQUIRE_FALSE(acknowledged.empty());
    cluster.net.heal();
    for (int attempt = 0; !cluster.wait_until_current(isolated); ++attempt) {
      REQUIRE(attempt < 10'000);
      cluster.pass(1ms);
    }
    const auto seen = sequence_of(*isolated.node, "unordered") + " ";
    for (const auto amount : acknowledged) CHECK(seen.find(" " + std::to_string(amount) + " ") != std::string::npos);
  }
}

}  // namespace
}  // namespace bv::test
