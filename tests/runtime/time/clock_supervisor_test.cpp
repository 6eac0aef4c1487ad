// covers: runtime/time/clock_votes.cpp runtime/time/supervised_clock.cpp
#include "runtime/time/clock_supervisor.hpp"

#include <doctest/doctest.h>

#include <array>

#include "runtime/random.hpp"
#include "tests/runtime/hand_clock.hpp"

namespace bv::runtime::clock_supervisor_test {

using namespace std::chrono_literals;

constexpr duration far = std::chrono::days{200};

struct machine {
  explicit machine(duration boot_error = {}) {
    wall.advance(boot_error);
    start();
  }
  void start() {
    time.emplace(wall, [this] { return uptime; });
    supervisor.emplace(*time, default_clock_tolerance, [](const note&) {});
    supervisor->keep_jumps(stored, [this](const clock_sample& sample) { stored = sample; });
  }
  void pass(duration span) {
    uptime += span;
    wall.advance(span);
    truth.advance(span);
    supervisor->tick();
  }
  [[nodiscard]] std::int64_t error_s() const { return (time->now() - truth.now()) / 1s; }
  std::string health() {
    const auto health = supervisor->health();
    return health ? "ok" : health.error().code;
  }

  test::hand_clock wall, truth;
  duration uptime = 1h;
  std::optional<clock_sample> stored;
  std::optional<supervised_clock> time;
  std::optional<clock_supervisor> supervisor;
};

/// Three members, of which the first `running` are connected.
struct three_members {
  using peer_id = clock_supervisor::peer_id;

  explicit three_members(duration boot_error = {}, std::uint64_t running_count = 3)
      : nodes{machine(boot_error), machine(), machine()}, running(running_count) {
    for (auto& member : nodes) member.supervisor->set_member_count(3);
    each_pair([&](auto from, auto to) { nodes.at(to).supervisor->on_link(peer_id{from}, true); });
  }
  void each_pair(const std::function<void(std::uint64_t, std::uint64_t)>& action) const {
    for (std::uint64_t from = 0; from < running; ++from)
      for (std::uint64_t to = 0; to < running; ++to)
        if (from != to) action(from, to);
  }
  void exchange(int rounds = 3, duration delay = {}) {
    for (int round = 0; round < rounds; ++round) {
      std::array<frames::beat, 9> sent;
      each_pair([&](auto from, auto to) { nodes.at(from).supervisor->fill(peer_id{to}, sent.at(from * 3 + to)); });
      for (auto& member : nodes) member.pass(delay + 50ms);
      each_pair([&](auto from, auto to) {
        const auto& heartbeat = sent.at(from * 3 + to);
        nodes.at(to).supervisor->on_heartbeat(
            peer_id{from}, are_peers_old && from > 0 ? frames::beat{.clock_ns = heartbeat.clock_ns} : heartbeat);
      });
    }
  }

  std::array<machine, 3> nodes;
  machine& first = nodes[0];
  std::uint64_t running;
  bool are_peers_old = false;
};

TEST_CASE("clock supervisor: no reading shows a jump, also after a restart") {
  for (const auto jump : {far, -far}) {
    machine single;
    single.pass(1s);
    single.wall.advance(jump);
    CHECK(single.error_s() == 0);
    single.pass(1s);
    single.start();
    single.pass(1h);
    CHECK(single.error_s() == 0);
    CHECK(single.supervisor->is_skewed());
    CHECK(!single.supervisor->allows_deletion());
    single.wall.advance(-jump);
    single.pass(1s);
    CHECK(single.supervisor->allows_deletion());
  }
}

TEST_CASE("clock supervisor: a small step and a suspended machine are no jump") {
  machine single;
  single.wall.advance(9s);
  single.pass(far);
  CHECK(single.error_s() == 9);
  CHECK(!single.supervisor->is_skewed());
}

TEST_CASE("clock supervisor: a single node accepts a jump that has lasted as long as its size") {
  machine single;
  single.wall.advance(5min);
  single.pass(1s);
  single.pass(299s);
  CHECK(single.error_s() == 0);
  single.pass(1s);
  CHECK(single.error_s() == 300);
}

TEST_CASE("clock supervisor: a single node accepts the correction of a wrong start, but no jump after it") {
  for (const auto boot_error : {far, -far}) {
    machine single(boot_error);
    single.supervisor->set_last_write(single.truth.now() - 1min);
    for (int jumps = 0; jumps < 2; ++jumps) {
      single.wall.advance(-boot_error);
      single.pass(1s);
      CHECK(single.error_s() == 0);
    }
  }
}

TEST_CASE("clock supervisor: a single follower deletes only when the primary confirms its time") {
  machine follower(far);
  follower.supervisor->set_follower();
  CHECK(!follower.supervisor->allows_deletion());
  follower.supervisor->on_region_time(follower.truth.now());
  for (int ticks = 0; ticks < 3; ++ticks) follower.pass(1s);
  CHECK(follower.supervisor->is_skewed());
  follower.wall.advance(-far);
  follower.pass(1s);
  CHECK(follower.error_s() == 0);
  CHECK(follower.supervisor->allows_deletion());
}

TEST_CASE("clock supervisor: a member that starts with a wrong clock takes the majority's time") {
  for (const bool are_peers_old : {false, true})
    for (const auto boot_error : {far, -far}) {
      three_members cluster(boot_error);
      cluster.are_peers_old = are_peers_old;
      CHECK(!cluster.first.supervisor->is_trusted());
      cluster.exchange();
      CHECK(cluster.first.error_s() == 0);
      CHECK(cluster.first.health() == "clock_skewed");
      CHECK(!cluster.first.supervisor->accept());
      cluster.first.wall.advance(-boot_error);
      cluster.exchange();
      CHECK(cluster.first.health() == "ok");
    }
}

TEST_CASE("clock supervisor: clocks that jump together are accepted") {
  three_members cluster;
  cluster.exchange();
  for (auto& member : cluster.nodes) member.wall.advance(1h);
  cluster.exchange();
  for (auto& member : cluster.nodes) CHECK(member.error_s() == 3600);
}

TEST_CASE("clock supervisor: two members that start with different clocks wait for an operator") {
  three_members cluster(far, 2);
  cluster.exchange(6);
  CHECK(!cluster.first.supervisor->is_trusted());
  CHECK(cluster.nodes[1].health() == "clock_skewed");
  CHECK(cluster.nodes[1].supervisor->accept());
  cluster.exchange();
  CHECK(cluster.first.error_s() == 0);
  CHECK(cluster.first.supervisor->is_skewed());
  CHECK(!cluster.nodes[1].supervisor->is_skewed());
}

TEST_CASE("clock supervisor: an operator cannot accept a jump that the only reachable member has not seen") {
  three_members cluster({}, 2);
  cluster.exchange();
  cluster.first.wall.advance(far);
  cluster.exchange();
  CHECK(!cluster.first.supervisor->accept());
  CHECK(cluster.first.error_s() == 0);
}

TEST_CASE("clock supervisor: an operator cannot accept a jump of a member that reaches no other") {
  three_members cluster({}, 1);
  cluster.first.wall.advance(far);
  cluster.exchange();
  CHECK(!cluster.first.supervisor->accept());
  CHECK(cluster.first.error_s() == 0);
}

TEST_CASE("clock supervisor: no delays and no jumps of one clock change node time or accuse another node") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    random_source random(seed);
    three_members cluster({}, 2 + random.below(2));
    cluster.exchange();
    for (int step = 0; step < 50; ++step) {
      const auto minutes = static_cast<std::int64_t>(random.below(5)) - 2;
      if (random.below(4) == 0) cluster.first.wall.advance(minutes * 1min);
      cluster.exchange(1, random.below(3) == 0 ? std::chrono::seconds(random.below(130)) : 0s);
      for (auto& member : cluster.nodes) REQUIRE(member.error_s() == 0);
      REQUIRE(!cluster.nodes[1].supervisor->status().is_skewed);
    }
  }
}

}  // namespace bv::runtime::clock_supervisor_test
