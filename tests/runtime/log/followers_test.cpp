// Those who follow the log, where they are easily left behind.
// covers: runtime/log/event_log.cpp
#include <chrono>
#include <map>
#include <set>
#include <utility>

#include "tests/runtime/node_world.hpp"

using namespace bv;
using namespace bv::test;

namespace {

/// Is done with an event when the test says so.
class holder final : public runtime::event_handler {
 public:
  explicit holder(runtime::follow_rules by = {}) : rules_(by) {}

  std::map<std::int64_t, std::function<void(result<void>)>> held;  ///< by the amount that was added
  std::string name() const override { return "holder"; }
  std::vector<runtime::event_interest> interests() const override { return {{"counter"}}; }
  runtime::follow_rules rules() const override { return rules_; }
  void handle(const runtime::logged_event& event, runtime::gateway&, std::function<void(result<void>)> done) override {
    counter::event happened;
    REQUIRE(counter::contract::decode(event.payload, happened).has_value());
    held[std::get<counter::added>(happened).amount] = std::move(done);
  }

 private:
  const runtime::follow_rules rules_;
};

}  // namespace

TEST_CASE("subscription: what was not done at a crash is handed over again, though what came after it was") {
  storage::memory_disk disk(4);
  const auto before = std::make_shared<holder>(), after = std::make_shared<holder>();
  {
    node_world world(disk);
    world.start({}, {before});
    world.add("a", 1);
    world.add("a", 2);
    REQUIRE(before->held.size() == 2);
    before->held.at(2)({});
    world.run();
    world.add("a", 3);  // a cursor goes to the disk with the next write
    disk.crash();
    before->held.clear();
  }
  node_world world(disk);
  world.start({}, {after});
  CHECK(after->held.contains(1));
  CHECK(after->held.contains(3));
  after->held.clear();
}

TEST_CASE("subscription: if it is given them one by one, an entity's event waits for the one that failed") {
  storage::memory_disk disk(4);
  node_world world(disk);
  const auto follower = std::make_shared<holder>(runtime::follow_rules{.one_by_one = true});
  world.start({}, {follower});
  world.add("a", 1);
  world.add("a", 2);
  world.add("b", 3);
  auto held = std::exchange(follower->held, {});
  REQUIRE(held.contains(1));
  CHECK_FALSE(held.contains(2));
  CHECK(held.contains(3));
  held.at(1)(failure(error_kind::unavailable, "not_now", "told to fail"));
  world.run();
  CHECK(follower->held.empty());
  world.advance(std::chrono::seconds{1});
  REQUIRE(follower->held.contains(1));
  CHECK_FALSE(follower->held.contains(2));
  follower->held.at(1)({});
  world.run();
  CHECK(follower->held.contains(2));
  follower->held.clear();  // whoever is still to be told of it holds on to its actor
}

TEST_CASE("event log: who reads on through all shards sees each event once") {
  storage::memory_disk disk(4);
  node_world world(disk);
  world.start({}, {});
  constexpr std::size_t counters = 40;
  for (std::size_t i = 0; i < counters; ++i) world.add(std::to_string(i), 1);
  auto& log = world.node->events();
  const std::vector<runtime::event_interest> wanted{{"counter"}};
  runtime::log_cursor at{std::vector<storage::event_offset>(log.shard_count())};
  std::set<std::string> seen;
  int pages = 0;
  for (bool more = true; more;) {
    const auto read = runtime::read_on(log, at, 1, wanted, [&](runtime::event_page& page) -> result<void> {
      ++pages;
      for (const auto& event : page.events) CHECK(seen.emplace(event.entity.id()).second);
      return {};
    });
    REQUIRE(read.has_value());
    more = *read;
  }
  CHECK(seen.size() == counters);
  CHECK(pages == counters);
  CHECK(at == ends_of(log));
}

TEST_CASE("projection: it reads page by page and leaves nothing out") {
  storage::memory_disk disk(4);
  node_world world(disk);
  world.start({std::make_shared<sums>()}, {});
  constexpr int several_pages = 5'000;
  for (int i = 0; i < several_pages; ++i) world.add("a", 1);
  REQUIRE(world.node->rebuild("sums"));
  world.run();
  CHECK(world.row("a") == std::to_string(several_pages));
}
