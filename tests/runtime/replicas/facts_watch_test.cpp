#include "runtime/replicas/facts_watch.hpp"

#include <doctest/doctest.h>
#include <caf/send.hpp>

#include <string>
#include <utility>
#include <vector>

#include "runtime/replicas/shard_links.hpp"
#include "sim/world/actor_turns.hpp"

using namespace bv;
using namespace bv::runtime;
using namespace std::chrono_literals;

namespace {

struct watched_node {
  watched_node() {
    watch = actors.system().spawn<facts_watch>(facts_watch::environment{
        .current = [this](duration, std::function<void(result<void>)> done) { asked.push_back(std::move(done)); },
        .reached = [this] { return reached; },
        .on_level = [this](const facts_level& now) { told.push_back(now.told); },
        .notes = [this](const note& one) { noted.emplace_back(one.message); }});
    run();
  }
  ~watched_node() {
    caf::anon_send_exit(watch, caf::exit_reason::user_shutdown);
    asked.clear();
    run();
  }
  void begin() {
    caf::anon_send(watch, watch_facts{});
    run();
  }
  void link(std::uint64_t peer) {
    reached.emplace_back(peer);
    caf::anon_send(watch, peer_link{node_id{peer}, true});
    run();
  }
  void facts_are(const result<void>& outcome) {
    REQUIRE_FALSE(asked.empty());
    std::exchange(asked, {}).front()(outcome);
    run();
  }
  void run() {
    while (actors.run_one()) {
    }
  }

  sim::actor_turns actors{1, false};
  std::vector<node_id> reached;
  std::vector<std::function<void(result<void>)>> asked;
  std::vector<std::vector<node_id>> told;
  std::vector<std::string> noted;
  caf::actor watch;
};

using peers = std::vector<node_id>;

}  // namespace

TEST_CASE("facts watch: when the read models are level the shards hear of it, and after which links") {
  watched_node node;
  node.link(2);
  CHECK(node.asked.empty());  // nothing has begun here
  node.begin();
  CHECK(node.told.empty());
  node.facts_are({});
  CHECK(node.told == std::vector<peers>{peers{node_id{2}}});
  CHECK(node.noted.empty());
}

TEST_CASE("facts watch: a link that is made meanwhile is not believed to be older: everything is asked again") {
  watched_node node;
  node.begin();
  node.link(2);
  CHECK(node.asked.size() == 1);
  node.facts_are({});
  REQUIRE(node.told == std::vector<peers>{peers{}});
  node.facts_are({});
  CHECK(node.told.back() == peers{node_id{2}});
  CHECK(node.asked.empty());
}

TEST_CASE("facts watch: what takes too long does not keep a node from serving for ever, and is told") {
  watched_node node;
  node.begin();
  node.facts_are(failure(error_kind::unavailable, "not_level", "nobody leads the shard"));
  CHECK(node.told.size() == 1);
  REQUIRE(node.noted.size() == 1);
  CHECK(node.noted.front().find("may lag behind") != std::string::npos);
}

TEST_CASE("facts watch: a node that stops has nothing to say") {
  watched_node node;
  node.begin();
  node.facts_are(failure(error_kind::unavailable, "stopping", "the node is stopping"));
  CHECK(node.noted.empty());
}
