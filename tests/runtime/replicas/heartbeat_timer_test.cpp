#include "runtime/replicas/heartbeat_timer.hpp"

#include <doctest/doctest.h>

#include <array>
#include <caf/actor_system.hpp>
#include <caf/send.hpp>

#include "runtime/replicas/shard_replica.hpp"
#include "sim/world/actor_turns.hpp"
#include "tests/runtime/hand_clock.hpp"
#include "tests/runtime/kept_net.hpp"

using namespace bv;
using namespace bv::runtime;
using namespace std::chrono_literals;

namespace {

/// Says something at each tick, as a leader without anything to replicate, and answers what comes in a heartbeat.
class ticked_shard final : public mailed_actor {
 public:
  ticked_shard(caf::actor_config& config, std::uint16_t number, shard_links& links, int& ticks, int& silences)
      : mailed_actor(config), number_(number), links_(links), ticks_(ticks), silences_(silences) {}
  caf::behavior make_behavior() override {
    return {[this](const group_tick&) {
              ++ticks_;
              links_.send_in_heartbeat(node_id{2}, storage::shard_id{number_}, replication::append_request{});
            },
            [this](const peer_frame&) {
              links_.send_in_heartbeat(node_id{2}, storage::shard_id{number_}, replication::append_answer{});
            },
            [this](const peer_silent& mail) { silences_ += mail.peer == node_id{2} && mail.silent_ms == 200; },
            [](const peer_link&) {}};
  }

 private:
  const std::uint16_t number_;
  shard_links& links_;
  int &ticks_, &silences_;
};

constexpr std::uint16_t shard_count = 5;

struct heartbeat_node {
  heartbeat_node() {
    for (std::uint16_t i = 0; i < shard_count; ++i)
      all.push_back(actors.system().spawn<ticked_shard>(i, std::ref(links), std::ref(ticks), std::ref(silences)));
    links.connect(all);
    all.push_back(actors.system().spawn<heartbeat_timer>(
        all, std::ref(links), duration{50ms},
        [this](storage::shard_id shard) -> shard_standing& { return standings.at(shard.value); }));
    caf::anon_send(all.back(), next_heartbeat{});
    run();
  }
  ~heartbeat_node() {
    links.connect({});
    for (const auto& one : all) caf::anon_send_exit(one, caf::exit_reason::user_shutdown);
    all.clear();
    run();
  }
  void run() {
    while (actors.run_one()) {
    }
  }
  void heartbeat(int times) {
    for (int i = 0; i < times; ++i) {
      actors.pass_to(passed += 50ms);
      run();
    }
  }
  /// The append requests that are sent outside heartbeat frames during the next heartbeats.
  std::vector<replication::append_request> repeated_in(int heartbeats) {
    net.sent.clear();
    heartbeat(heartbeats);
    std::vector<replication::append_request> requests;
    for (const auto& sent : net.sent) {
      frames::frame said;
      REQUIRE(frames::decode(sent, said));
      if (const auto* const body = std::get_if<replication::body>(&said.content))
        requests.push_back(std::get<replication::append_request>(*body));
    }
    return requests;
  }
  /// How many shards the last frame that left is of.
  std::size_t said_last() {
    frames::frame said;
    REQUIRE(frames::decode(net.sent.back(), said));
    return std::get<frames::beat>(said.content).said.size();
  }

  sim::actor_turns actors{1, true};
  duration passed{};
  test::kept_net net;
  const test::hand_clock time;
  const note_handler notes = [](const note&) {};
  membership two{{.cluster = 7, .shards = shard_count, .replicas = 2, .founders = {{1, "n1", "n1"}, {2, "n2", "n2"}}},
                 {}};
  shard_links links{
      {.node = node_id{1}, .cluster = 7, .name = "n1", .address = {}, .feature_level = own_feature_level()},
      two,
      net,
      time,
      notes};
  int ticks = 0, silences = 0;
  std::array<shard_standing, shard_count> standings;
  std::vector<caf::actor> all;
};

}  // namespace

TEST_CASE("heartbeat timer: each heartbeat ticks all shards, and what they say goes out as one frame") {
  heartbeat_node here;
  CHECK(here.ticks == 5);
  CHECK(here.net.sent.size() == 1);
  here.actors.pass_to(49ms);
  here.run();
  CHECK(here.ticks == 5);
  here.actors.pass_to(50ms);
  here.run();
  CHECK(here.ticks == 10);
  CHECK(here.net.sent.size() == 2);
  CHECK(here.said_last() == 5);
}

TEST_CASE("heartbeat timer: a shard that hears its leader is not ticked beside, and answers with the next heartbeat") {
  heartbeat_node here;
  here.links.on_frame(node_id{2}, frames::encode(frames::frame{0, frames::beat{{{3, replication::append_request{}}}}}));
  here.run();
  CHECK(here.net.sent.size() == 1);
  here.actors.pass_to(50ms);
  here.run();
  CHECK(here.ticks == 9);
  CHECK(here.net.sent.size() == 2);
  CHECK(here.said_last() == 5);  // four heartbeats and an answer
  here.actors.pass_to(100ms);
  here.run();
  CHECK(here.ticks == 14);  // it has fallen silent
}

TEST_CASE("heartbeat timer: a shard that rests is ticked now and then") {
  heartbeat_node here;
  here.standings[1].resting = here.standings[2].resting = true;
  here.ticks = 0;
  here.heartbeat(16);
  CHECK(here.ticks == 3 * 16 + 2);
}

TEST_CASE("heartbeat timer: nodes tell each other that they live, for all shards that rest") {
  heartbeat_node here;
  REQUIRE(here.links.features().raise(level_of(feature::resting_groups)));
  for (auto& standing : here.standings) standing.resting = true;
  here.links.on_link_up({.node = node_id{2}, .cluster = 7, .name = "n2", .address = {}});
  here.heartbeat(1);
  const auto sent = here.net.sent.size();
  here.heartbeat(2);
  CHECK(here.net.sent.size() == sent + 2);
  CHECK(here.silences == 0);
  here.links.on_frame(node_id{2}, frames::encode(frames::frame{0, frames::beat{}}));
  here.heartbeat(3);
  CHECK(here.silences == 0);
  here.heartbeat(1);
  CHECK(here.silences == 5);
  here.heartbeat(10);
  CHECK(here.silences == 5);  // told once
}

TEST_CASE("heartbeat timer: it repeats the last append request of a busy leader, without entries and commit index") {
  heartbeat_node here;
  auto& leader = here.standings[3];
  leader.serving = true;
  leader.term = 4;
  leader.standby.on_sent(node_id{2},
                         {.term = 4, .previous_index = 9, .previous_term = 3, .committed = 9, .entries = {"batch"}});
  leader.standby.on_tick_handled();
  CHECK(here.repeated_in(1).empty());
  CHECK(here.repeated_in(1) ==
        std::vector<replication::append_request>{{.term = 4, .previous_index = 9, .previous_term = 3}});

  SUBCASE("until the shard counts as hung") {
    CHECK(here.repeated_in(1000).size() == standby_heartbeat::missed_ticks_max - 2);
  }
  SUBCASE("until the shard handles a tick") {
    leader.standby.on_tick_handled();
    CHECK(here.repeated_in(1).empty());
  }
  SUBCASE("not in a later term") {
    leader.term = 5;
    CHECK(here.repeated_in(1).empty());
  }
  SUBCASE("not after it has stepped down") {
    leader.serving = false;
    CHECK(here.repeated_in(1).empty());
  }
  SUBCASE("not to a resting follower") {
    leader.standby.on_sent(node_id{2}, {.term = 4, .rests = true});
    CHECK(here.repeated_in(1).empty());
  }
}
