#include "protocols/rpc/server/event_sender.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <thread>

#include "tests/protocols/rpc/follower_notes.hpp"
#include "tests/protocols/rpc/held_node.hpp"
#include "tests/protocols/rpc/served_coupons.hpp"

namespace rpc_tests {

using namespace bv;
using namespace bv::rpc;
using namespace bv::rpc::test;

namespace {

/// A log that never ends: whoever follows is told at once, again and again.
class endless_node final : public held_node {
 public:
  std::shared_ptr<void> follow(follow_request what, std::function<void(result<followed_events>)> seen) override {
    ++followings;
    if (!what.after.empty() && resumed_at == 0) resumed_at = std::stoi(what.after);
    return std::make_shared<std::jthread>(
        [this, seen = std::move(seen),
         at = what.after.empty() ? 0 : std::stoi(what.after)](std::stop_token stop) mutable {
          while (!stop.stop_requested()) {
            seen(followed_events{{}, std::to_string(++at)});
          }
          --followings;
        });
  }
  std::atomic<int> followings{0};
  std::atomic<int> resumed_at{0};  ///< what had been taken when the log was first read again
};

}  // namespace

TEST_CASE("event sender: while a follower is slow, nobody reads the log for him") {
  const auto node = std::make_shared<endless_node>();
  const auto served = serve(*node, [&](const edge::credential&) { return std::shared_ptr<node_client>(node); });
  const auto client = connect(address_of(*served));
  std::promise<void> gate, asleep;
  auto opened = gate.get_future().share();
  int last = 0;
  std::atomic<bool> in_order{true};
  std::atomic<int> heard{0};
  const auto following = client->follow({}, [&](const result<followed_events>& told) {
    const int now = std::stoi(told->cursor);
    in_order = in_order && now == last + 1;
    last = now;
    if (++heard == 1) {
      asleep.set_value();
      opened.wait();
    }
  });
  asleep.get_future().wait();
  const auto latest = std::chrono::steady_clock::now() + std::chrono::seconds(20);
  while (node->followings > 0 && std::chrono::steady_clock::now() < latest) std::this_thread::yield();
  CHECK(node->followings == 0);
  CHECK(heard == 1);
  gate.set_value();
  while (heard < 100 && std::chrono::steady_clock::now() < latest) std::this_thread::yield();
  CHECK(heard >= 100);
  CHECK(node->resumed_at <= 1 + static_cast<int>(limits{}.pages_waiting_max));
  CHECK(in_order);
}

TEST_CASE("event sender: a slow follower is read ahead for by a few pages only, and gets everything in the end") {
  constexpr int events = 300;
  served_coupons world;
  const auto client = connect(address_of(*world.served));
  std::promise<void> gate;
  auto opened = gate.get_future().share();
  follower_notes notes;
  std::atomic<int> calls{0};
  const auto following = client->follow({}, [&, hear = notes.handler()](result<followed_events> told) {
    hear(std::move(told));
    if (++calls == 2) opened.wait();
  });
  static_cast<void>(notes.cursor());
  std::vector<std::string> ids;
  for (int i = 0; i < events; ++i) {
    ids.push_back("c" + std::to_string(i));
    REQUIRE(ask(*client, issue(ids.back())).has_value());  // others are served while he sleeps
  }
  CHECK(calls == 2);
  gate.set_value();
  std::ranges::sort(ids);
  CHECK(notes.ids(events) == ids);
}

TEST_CASE("event sender: a cursor that the node refuses ends the following with the reason") {
  served_coupons world;
  const auto client = connect(address_of(*world.served));
  follower_notes notes;
  const auto following = client->follow({{}, "nonsense!"}, notes.handler());
  CHECK(notes.ended().code == "bad_cursor");
}

TEST_CASE("event sender: a connection follows so many times") {
  served_coupons world({.bounds = {.followers_max = 1}});
  const auto client = connect(address_of(*world.served));
  follower_notes first, second;
  const auto following = client->follow({}, first.handler());
  static_cast<void>(first.cursor());
  const auto another = client->follow({}, second.handler());
  CHECK(second.ended().code == "too_many_followers");
}

}  // namespace rpc_tests
