// covers: runtime/entities/upcast.cpp
#include "runtime/stored_data/upcasting_log.hpp"

#include "runtime/entities/upcast.hpp"
#include "tests/runtime/stored_data/purse_world.hpp"

namespace bv::test {
namespace {

struct broken_upcaster {
  broken_upcaster() { upcaster_is_broken = true; }
  broken_upcaster(const broken_upcaster&) = delete;
  broken_upcaster& operator=(const broken_upcaster&) = delete;
  ~broken_upcaster() { upcaster_is_broken = false; }
};

}  // namespace

TEST_CASE("upcasting: an event follows its chain, and any other message is unchanged") {
  const auto type = make_purse();
  std::uint16_t ordinal = 0;
  auto payload = purse::encode(purse::event(purse::euros_added{2}));
  REQUIRE(runtime::upcast_event(*type, ordinal, payload));
  CHECK(ordinal == balances::credited);
  CHECK(payload == purse::encode(purse::event(purse::credited{200, "EUR"})));
  for (const auto& other : {payload, bytes("not a message")}) {
    auto copy = other;
    CHECK(runtime::upcast_event(*type, ordinal, copy));
    CHECK(copy == other);
  }
}

TEST_CASE("upcasting: evolve, read models and subscriptions see the new event, and the log keeps the old") {
  storage::memory_disk disk(node_world::shard_count);
  {
    purse_world world(disk);
    world.start({}, {});
    world.emit("a", {purse::euros_added{1}});
    world.emit("a", {purse::cents_added{20}, purse::credited{3, "EUR"}});
    CHECK(world.state("a").cents == 123);
  }
  purse_world world(disk);
  const auto follower = std::make_shared<purse_follower>();
  world.start({std::make_shared<balances>()}, {follower});
  CHECK(world.state("a").cents == 123);
  CHECK(world.balance("a") == "123");
  world.emit("a", {purse::euros_added{4}});  // as during a rolling upgrade
  CHECK(world.balance("a") == "523");
  const std::vector<purse::event> converted{purse::credited{100, "EUR"}, purse::credited{20, "EUR"},
                                            purse::credited{3, "EUR"}, purse::credited{400, "EUR"}};
  CHECK((follower->seen == converted));
  const auto history = world.node->events().history(purse_key("a"), 0, 1).value();
  CHECK(history.at(0).payload == purse::encode(purse::event(purse::euros_added{1})));
}

TEST_CASE("upcasting: a node does not start if a read model names a replaced event") {
  storage::memory_disk disk(node_world::shard_count);
  purse_world world(disk);
  const auto started = world.begin_start({std::make_shared<balances>(true, std::vector<std::uint16_t>{0})}, {});
  world.run();
  CHECK(describe(started->value().error()) ==
        "event_replaced: the read model balances handles purse.eurosAdded, which has been replaced; handle credited "
        "instead");
}

TEST_CASE("upcasting: a failing upcaster affects only its entity and the readers of its event") {
  storage::memory_disk disk(node_world::shard_count);
  {
    purse_world world(disk);
    world.start({}, {});
    world.emit("sound", {purse::cents_added{1}});
    world.emit("unlucky", {purse::cents_added{unconvertible_cents}});
  }
  const auto follower = std::make_shared<purse_follower>();
  purse_world world(disk);
  {
    const broken_upcaster broken;
    world.aggregates.push_back(make_counter());
    world.start({std::make_shared<balances>(), std::make_shared<sums>()}, {follower});
    CHECK(world.state("sound").cents == 1);
    const auto fault = world.view("unlucky").error();
    CHECK(fault.message == "default/purse/unlucky version 1: the upcaster of purse.centsAdded threw an exception");
    CHECK(fault.context.empty());
    CHECK(world.noted("an unlucky number"));
    const auto status = world.node->projection_of("balances")->status();
    CHECK(status.stopped_at.value().entity == "default/purse/unlucky");
    CHECK(status.failed.find("the upcaster of purse.centsAdded") != std::string::npos);
    world.add("c", 5);
    CHECK(world.row("c") == "5");
    CHECK((follower->seen == std::vector<purse::event>{purse::credited{1, "EUR"}}));
  }
  CHECK(world.state("unlucky").cents == unconvertible_cents);
}

}  // namespace bv::test
