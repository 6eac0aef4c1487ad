// covers: sim/world/newcomer.cpp
#include "sim/world/sim_links.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/world/newcomer.hpp"

namespace sim_world_tests {

using namespace bv;
using namespace bv::sim;
using namespace std::chrono_literals;

namespace {

/// A node's end: what its links told it.
struct end final : runtime::interconnect_listener {
  result<void> admit(const runtime::node_hello& other) override {
    if (other.node == stranger) return failure(error_kind::forbidden, "stranger", "not you");
    return {};
  }
  void on_refused(const error& why) override { refusals.push_back(why.code); }
  void on_link_up(const runtime::node_hello& to) override { told.push_back("up " + to.name); }
  void on_link_down(runtime::node_id to) override { told.push_back("down " + std::to_string(to.value)); }
  void on_frame(runtime::node_id from, bytes frame, runtime::frame_credit credit) override {
    came.push_back(std::to_string(from.value) + ":" + frame);
    if (slow) held.push_back(std::move(credit));
  }

  runtime::node_id stranger;
  bool slow = false;  ///< keeps the credit of its frames
  std::vector<runtime::frame_credit> held;
  std::vector<std::string> told, came, refusals;
  std::unique_ptr<sim_links> links;
};

struct town {
  explicit town(link_conditions usual = {.delay = {1ms, 5ms}}) : net(time, log, 1, usual) {}

  /// A process of n1, n2 … begins.
  end& open(std::uint64_t number, std::vector<std::string> dialed = {"n1", "n2"}) {
    auto& made = at(number);
    made.links = std::make_unique<sim_links>("n" + std::to_string(number), ++lives, time, net, board);
    REQUIRE(made.links->start(
        {.node = runtime::node_id{number}, .cluster = 1, .name = "n" + std::to_string(number), .address = {}}, made));
    made.links->connect(std::move(dialed));
    return made;
  }
  end& at(std::uint64_t number) { return ends.at(number - 1); }
  void pass(duration by) {
    for (const auto until = time.now() + by;;) {
      if (time.run_one()) continue;
      const auto next = time.next();
      if (!next || *next > until) return time.pass_to(until);
      time.pass_to(*next);
    }
  }

  event_heap time{timestamp{1'893'456'000'000'000'000}};
  trace log{{.keep = true}};
  network net;
  switchboard board;
  std::uint64_t lives = 0;
  std::vector<end> ends{2};
};

using lines = std::vector<std::string>;

}  // namespace

TEST_CASE("links: both ends hear of a link once, and frames keep their order") {
  town here;
  auto& a = here.open(1);
  auto& b = here.open(2);
  here.pass(100ms);
  CHECK(a.told == lines{"up n2"});
  CHECK(b.told == lines{"up n1"});
  lines sent;
  for (int i = 0; i < 50; ++i) {
    CHECK(a.links->send(runtime::node_id{2}, std::to_string(i)));
    sent.push_back("1:" + std::to_string(i));
  }
  here.pass(100ms);
  CHECK(b.came == sent);
  CHECK(a.came.empty());
}

TEST_CASE("links: to whom there is no link nothing is sent") {
  town here;
  auto& a = here.open(1);
  CHECK_FALSE(a.links->send(runtime::node_id{2}, "x"));
  here.pass(1s);
  CHECK_FALSE(a.links->send(runtime::node_id{2}, "x"));
  CHECK(a.told.empty());
}

TEST_CASE("links: who listens later is found") {
  town here;
  auto& a = here.open(1);
  here.pass(3s);
  here.open(2);
  here.pass(1s);
  CHECK(a.told == lines{"up n2"});
}

TEST_CASE("links: losses are made good, late") {
  town here({.delay = {1ms, 1ms}});
  auto& a = here.open(1);
  auto& b = here.open(2);
  here.pass(100ms);
  // Heavier or lasting loss delays the heartbeats beyond the timeout, which ends the link.
  here.net.set("n1", "n2", {.delay = {1ms, 1ms}, .loss_percent = 25});
  lines sent;
  for (int i = 0; i < 20; ++i) {
    a.links->send(runtime::node_id{2}, std::to_string(i));
    sent.push_back("1:" + std::to_string(i));
  }
  here.pass(1ms);
  CHECK(b.came.size() < 20);
  here.net.heal();
  here.pass(20s);
  CHECK(b.came == sent);
  CHECK(b.told == lines{"up n1"});
}

TEST_CASE("links: the end of a process is heard at the other end, and the next one is another link") {
  town here;
  auto& a = here.open(1);
  auto& b = here.open(2);
  here.pass(100ms);
  b.links.reset();
  here.pass(10ms);
  CHECK(a.told == lines{"up n2", "down 2"});
  CHECK_FALSE(a.links->send(runtime::node_id{2}, "x"));
  here.open(2);
  here.pass(1s);
  CHECK(a.told == lines{"up n2", "down 2", "up n2"});
}

TEST_CASE("links: what was sent to a process reaches no later one") {
  town here({.delay = {50ms, 50ms}});
  auto& a = here.open(1);
  auto& b = here.open(2);
  here.pass(200ms);
  a.links->send(runtime::node_id{2}, "for the dead");
  b.links.reset();
  here.open(2);
  here.pass(2s);
  CHECK(b.came.empty());
}

TEST_CASE("links: a cut in either direction ends the link at both ends, until it heals") {
  town here;
  auto& a = here.open(1);
  auto& b = here.open(2);
  here.pass(100ms);
  SUBCASE("both ways") {
    here.net.set("n1", "n2", {.cut = true});
    here.net.set("n2", "n1", {.cut = true});
  }
  SUBCASE("there") { here.net.set("n1", "n2", {.cut = true}); }
  SUBCASE("back") { here.net.set("n2", "n1", {.cut = true}); }
  here.pass(1s);
  CHECK(a.told == lines{"up n2"});
  here.pass(3s);
  CHECK(a.told == lines{"up n2", "down 2"});
  CHECK(b.told == lines{"up n1", "down 1"});
  here.net.heal();
  here.pass(1s);
  CHECK(a.told == lines{"up n2", "down 2", "up n2"});
  CHECK(b.told == lines{"up n1", "down 1", "up n1"});
}

TEST_CASE("links: who is not admitted gets none") {
  town here;
  here.at(2).stranger = runtime::node_id{1};
  auto& a = here.open(1);
  auto& b = here.open(2);
  here.pass(3s);
  CHECK(a.told.empty());
  CHECK(b.told.empty());
  REQUIRE_FALSE(a.refusals.empty());
  CHECK(a.refusals.front() == "stranger");
  CHECK(b.refusals.empty());
}

TEST_CASE("links: who disconnects is connected again unless it is not admitted any more") {
  town here;
  auto& a = here.open(1);
  here.open(2);
  here.pass(100ms);
  a.stranger = runtime::node_id{2};
  a.links->disconnect(runtime::node_id{2});
  CHECK(a.told == lines{"up n2", "down 2"});
  here.pass(3s);
  CHECK(a.told == lines{"up n2", "down 2"});
  a.stranger = {};
  here.pass(1s);
  CHECK(a.told == lines{"up n2", "down 2", "up n2"});
}

TEST_CASE("links: a process that has stopped hears nothing any more") {
  town here;
  auto& a = here.open(1);
  auto& b = here.open(2);
  here.pass(100ms);
  b.links->send(runtime::node_id{1}, "late");
  a.links->stop();
  here.pass(5s);
  CHECK(a.told == lines{"up n2"});
  CHECK(a.came.empty());
  CHECK_FALSE(a.links->send(runtime::node_id{2}, "x"));
  CHECK(b.told == lines{"up n1", "down 1"});
}

TEST_CASE("links: one dial from either node makes a link for both directions") {
  for (const std::uint64_t dialer : {1, 2}) {
    town here;
    auto& a = here.open(1, dialer == 1 ? lines{"n2"} : lines{});
    auto& b = here.open(2, dialer == 2 ? lines{"n1"} : lines{});
    CHECK(a.links->transport(runtime::node_id{2}).empty());
    here.pass(1s);
    CHECK(a.links->send(runtime::node_id{2}, "there"));
    CHECK(b.links->send(runtime::node_id{1}, "back"));
    here.pass(10s);
    CHECK(a.told == lines{"up n2"});
    CHECK(b.told == lines{"up n1"});
    CHECK(a.came == lines{"2:back"});
    CHECK(b.came == lines{"1:there"});
    CHECK(a.links->transport(runtime::node_id{2}) == "caf");
    CHECK(a.links->dials(runtime::node_id{2}) == (dialer == 1));
    CHECK(b.links->dials(runtime::node_id{1}) == (dialer == 2));
  }
}

TEST_CASE("links: crossed and duplicated dials make one link") {
  town here({.delay = {1ms, 900ms}, .duplicate_percent = 50});
  auto& a = here.open(1);
  auto& b = here.open(2);
  here.pass(30s);
  CHECK(a.told == lines{"up n2"});
  CHECK(b.told == lines{"up n1"});
}

TEST_CASE("links: a new process replaces the link to its predecessor without waiting for the timeout") {
  for (const std::uint64_t restarted : {1, 2}) {
    town here;
    here.open(1);
    here.open(2);
    here.pass(100ms);
    here.net.set("n1", "n2", {.cut = true});
    here.net.set("n2", "n1", {.cut = true});
    here.at(restarted).links.reset();
    here.net.heal();
    here.open(restarted);
    here.pass(100ms);
    const auto id = std::to_string(restarted);
    CHECK(here.at(3 - restarted).told == lines{"up n" + id, "down " + id, "up n" + id});
  }
}

TEST_CASE("links: disconnecting ends both ends, and an address that is no longer listed is not dialed again") {
  town here;
  auto& a = here.open(1, {});
  auto& b = here.open(2);
  here.pass(100ms);
  b.links->connect({});
  a.links->disconnect(runtime::node_id{2});
  here.pass(10ms);
  CHECK(b.told == lines{"up n1", "down 1"});
  here.pass(5s);
  CHECK(a.told == lines{"up n2", "down 2"});
}

TEST_CASE("links: a short cut delays frames and loses none") {
  town here;
  auto& a = here.open(1);
  auto& b = here.open(2);
  here.pass(100ms);
  here.net.set("n1", "n2", {.cut = true});
  CHECK(a.links->send(runtime::node_id{2}, "held"));
  here.pass(1s);
  CHECK(b.came.empty());
  here.net.heal();
  here.pass(5s);
  CHECK(b.came == lines{"1:held"});
  CHECK(b.told == lines{"up n1"});
}

TEST_CASE("links: a slow receiver bounds its sender") {
  constexpr std::size_t cost = std::size_t{128} << 10, window = sim_links::window_bytes / cost;
  const bytes frame(cost - sim_links::frame_overhead_bytes, 'x');
  const runtime::node_id to{2};
  town here;
  auto& a = here.open(1);
  auto& b = here.open(2);
  b.slow = true;
  here.pass(100ms);
  std::size_t accepted = 0;
  while (accepted < 1000 && a.links->send_ephemeral(to, frame)) ++accepted;
  CHECK(accepted == (sim_links::backlog_bytes + cost - 1) / cost);
  while (accepted < 1000 && a.links->send(to, frame)) ++accepted;
  CHECK(accepted == window + sim_links::queue_bytes_max / cost);
  here.pass(10s);
  CHECK(b.came.size() == window);
  b.held.pop_back();  // less than one step of credit
  here.pass(1s);
  CHECK(b.came.size() == window);
  b.held.pop_back();
  here.pass(20ms);
  CHECK(b.came.size() == window + 2);
  b.slow = false;
  b.held.clear();
  here.pass(1s);
  CHECK(b.came.size() == accepted);
  CHECK(a.links->send_ephemeral(to, frame));
  CHECK(a.told == lines{"up n2"});
}

TEST_CASE("links: credit from an earlier link or process does not open the window of a later one") {
  const bytes frame(sim_links::window_bytes, 'x');
  std::vector<runtime::frame_credit> outlives_the_world;
  town here;
  auto& a = here.open(1);
  auto& b = here.open(2);
  b.slow = true;
  here.pass(100ms);
  REQUIRE(a.links->send(runtime::node_id{2}, frame));
  here.pass(100ms);
  SUBCASE("link") { a.links->disconnect(runtime::node_id{2}); }
  SUBCASE("process") {
    b.links.reset();
    here.open(2);
  }
  here.pass(1s);
  for (int i = 0; i < 2; ++i) REQUIRE(a.links->send(runtime::node_id{2}, frame));
  here.pass(100ms);
  REQUIRE(b.held.size() == 2);
  b.held.front().reset();
  here.pass(1s);
  CHECK(b.came.size() == 2);
  outlives_the_world = std::move(b.held);
}

TEST_CASE("newcomer: asks a member until it is let in") {
  /// A member that lets nobody in at first.
  struct member final : runtime::interconnect_listener {
    result<void> admit(const runtime::node_hello&) override { return {}; }
    void on_link_up(const runtime::node_hello&) override {}
    void on_link_down(runtime::node_id) override {}
    void on_frame(runtime::node_id from, bytes, runtime::frame_credit) override {
      ++asked;
      runtime::frames::welcome said{
          .charter = {.cluster = 1, .shards = 2, .replicas = 3, .founders = {{1, "n1", "n1"}}},
          .admitted = open,
          .members = {{1, "n1", "n1"}}};
      links->send(from, runtime::frames::encode(runtime::frames::frame{0, std::move(said)}));
    }
    int asked = 0;
    bool open = false;
    std::unique_ptr<sim_links> links;
  };
  town world;
  member there;
  there.links = std::make_unique<sim_links>("n1", 90, world.time, world.net, world.board);
  REQUIRE(there.links->start({.node = runtime::node_id{1}, .cluster = 1, .name = "n1", .address = "n1"}, there));
  std::optional<runtime::found_cluster> found;
  newcomer asks({.node = runtime::node_id{2}, .name = "n2", .address = "n2"},
                {.shards = 2, .replicas = 3, .seeds = 0, .cluster = 0}, {"n1"},
                {91, world.time, world.net, world.board}, [&](runtime::found_cluster one) { found = std::move(one); });
  world.pass(10s);
  CHECK(there.asked > 5);
  CHECK_FALSE(found);
  there.open = true;
  world.pass(5s);
  REQUIRE(found);
  CHECK(found->founded.cluster == 1);
  CHECK(found->members.size() == 1);
}

}  // namespace sim_world_tests
