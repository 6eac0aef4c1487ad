#include "runtime/cluster/ephemeral_channel.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "runtime/random.hpp"
#include "tests/runtime/charters.hpp"
#include "tests/runtime/links_world.hpp"

namespace bv::runtime {

namespace {

using message_lines = std::vector<std::string>;

ephemeral_channel::handler append_to(message_lines& lines) {
  return [&lines](std::string_view topic, bytes_view payload) { lines.push_back(bytes(topic) + "=" + bytes(payload)); };
}

void ignore_message(std::string_view, bytes_view) {}

struct channel_end {
  explicit channel_end(std::uint64_t peer) { net.reachable = node_id{peer}; }
  /// Handles the frames that `other` has sent since the last call.
  void receive_from(channel_end& other) {
    for (const auto& data : std::exchange(other.net.sent, {})) {
      frames::frame frame;
      REQUIRE(frames::decode(data, frame));
      if (const auto* const change = std::get_if<frames::interest>(&frame.content))
        channel.on_frame(net.reachable, *change);
      else
        channel.on_frame(std::get<frames::ephemeral>(frame.content));
    }
  }

  test::kept_net net;
  ephemeral_channel channel{&net};
};

/// Node 1 publishes and node 2 subscribes.
struct channel_pair {
  void link_up() {
    publisher.channel.on_link_up(node_id{2});
    subscriber.channel.on_link_up(node_id{1});
  }
  void link_down() {
    publisher.channel.on_link_down(node_id{2});
    subscriber.channel.on_link_down(node_id{1});
    publisher.net.sent.clear();
    subscriber.net.sent.clear();
  }
  /// Delivers pending announcements, publishes, and returns whether the message crossed the link.
  bool crosses(std::string_view topic) {
    publisher.receive_from(subscriber);
    const auto sent_before = publisher.channel.counts().sent;
    REQUIRE(publisher.channel.publish(topic, "x"));
    subscriber.receive_from(publisher);
    return publisher.channel.counts().sent > sent_before;
  }

  channel_end publisher{2}, subscriber{1};
};

}  // namespace

TEST_CASE("ephemeral channel: a single node delivers by topic and by prefix until the subscription ends") {
  ephemeral_channel channel;
  message_lines exact, prefixed;
  auto room = channel.subscribe("room/1", append_to(exact)).value();
  const auto rooms = channel.subscribe_prefix("room/", append_to(prefixed)).value();
  for (const auto* topic : {"room/1", "room/12", "room", "user/1"}) REQUIRE(channel.publish(topic, "a"));
  room.reset();
  REQUIRE(channel.publish("room/1", "b"));
  CHECK(exact == message_lines{"room/1=a"});
  CHECK(prefixed == message_lines{"room/1=a", "room/12=a", "room/1=b"});
  CHECK(channel.counts().published == 5);
  CHECK(channel.counts().delivered == 4);
  CHECK(channel.counts().subscriptions == 1);
}

TEST_CASE("ephemeral channel: topics and payloads are bounded") {
  ephemeral_channel channel;
  const std::string topic(ephemeral_channel::topic_bytes_max, 't'), payload(ephemeral_channel::payload_bytes_max, 'p');
  message_lines received;
  const auto all = channel.subscribe_prefix("", append_to(received)).value();
  for (const auto& bad : {topic + "t", std::string("a\0b", 3), std::string()}) {
    CHECK(channel.publish(bad, "").error().code == "bad_topic");
    CHECK(channel.subscribe(bad, ignore_message).error().code == "bad_topic");
    CHECK(channel.subscribe_prefix(bad, ignore_message).has_value() == bad.empty());
    channel.on_frame(frames::ephemeral{bad, ""});
  }
  CHECK(channel.publish(topic, payload + "p").error().code == "payload_too_large");
  CHECK(received.empty());
  CHECK(channel.counts().dropped == 3);
  CHECK(channel.publish(topic, payload));
  CHECK(received.size() == 1);
}

TEST_CASE("ephemeral channel: subscriptions are bounded, and a change costs one small frame even at the bound") {
  channel_pair nodes;
  auto& channel = nodes.subscriber.channel;
  std::vector<ephemeral_channel::subscription> held;
  held.reserve(ephemeral_channel::subscriptions_max);
  for (std::size_t i = 0; i < ephemeral_channel::subscriptions_max; ++i)
    held.push_back(channel.subscribe(std::to_string(i), ignore_message).value());
  CHECK(channel.subscribe("extra", ignore_message).error().code == "too_many_subscriptions");
  nodes.link_up();
  CHECK(nodes.subscriber.net.sent.size() > 1);
  CHECK(nodes.crosses("0"));
  CHECK(nodes.crosses("99999"));

  held.pop_back();
  REQUIRE(nodes.subscriber.net.sent.size() == 1);
  CHECK(nodes.subscriber.net.sent.front().size() < 200);
  CHECK_FALSE(nodes.crosses("99999"));
  CHECK(channel.subscribe("extra", ignore_message));
  nodes.link_down();
}

TEST_CASE("ephemeral channel: a handler may publish and unsubscribe, and a subscription may outlive the channel") {
  std::optional<ephemeral_channel> channel(std::in_place);
  message_lines received;
  ephemeral_channel::subscription first, second;
  const auto unsubscribe_and_reply = [&](std::string_view, bytes_view) {
    first.reset();
    second.reset();
    CHECK(channel->publish("reply", "b"));
  };
  first = channel->subscribe("request", unsubscribe_and_reply).value();
  second = channel->subscribe("request", append_to(received)).value();
  const auto replies = channel->subscribe("reply", append_to(received)).value();
  REQUIRE(channel->publish("request", "a"));
  CHECK(received == message_lines{"reply=b"});
  channel.reset();
}

TEST_CASE("ephemeral channel: a message crosses a link once, however many subscriptions match") {
  channel_pair nodes;
  nodes.link_up();
  CHECK_FALSE(nodes.crosses("room/1"));
  message_lines received;
  const auto room = nodes.subscriber.channel.subscribe("room/1", append_to(received)).value();
  const auto rooms = nodes.subscriber.channel.subscribe_prefix("room/", append_to(received)).value();
  CHECK(nodes.crosses("room/1"));
  CHECK(received == message_lines{"room/1=x", "room/1=x"});
  CHECK(nodes.publisher.channel.counts().sent == 1);
}

TEST_CASE("ephemeral channel: a link with a backlog drops messages but carries announcements") {
  channel_pair nodes;
  nodes.link_up();
  nodes.publisher.net.backlog = nodes.subscriber.net.backlog = true;
  const auto room = nodes.subscriber.channel.subscribe("room", ignore_message).value();
  CHECK_FALSE(nodes.crosses("room"));
  CHECK(nodes.publisher.channel.counts().dropped == 1);
  nodes.publisher.net.backlog = false;
  CHECK(nodes.crosses("room"));
}

TEST_CASE("ephemeral channel: a peer of an earlier release gets no frame") {
  channel_end node(2);
  node.net.carrier = "legacy";
  node.channel.on_link_up(node_id{2});
  const auto room = node.channel.subscribe("room", ignore_message).value();
  node.channel.repair_interest();
  REQUIRE(node.channel.publish("room", "x"));
  CHECK(node.net.sent.empty());
}

TEST_CASE("ephemeral channel: shard links announce to members only, and repeat a rejected announcement") {
  test::links_world here;
  ephemeral_channel channel(&here.net);
  here.links.carry(channel);
  here.net.reachable = node_id{3};
  here.links.on_link_up(test::hello_of(3, 0));
  here.links.on_link_up(test::hello_of(2, 7));
  here.links.tick();
  CHECK(here.net.sent.empty());
  here.net.reachable = node_id{2};
  here.links.tick();
  here.links.tick();
  CHECK(here.net.sent == std::vector{frames::encode(frames::frame{0, frames::interest{.reset = true}})});
}

TEST_CASE("ephemeral channel: after any history, exactly the matching messages cross the link and are delivered") {
  struct subscribed {
    std::string text;
    bool prefix;
    ephemeral_channel::subscription handle;
  };
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    random_source random(seed);
    const auto draw_text = [&](std::size_t size_min) {
      std::string text(size_min + random.below(4), ' ');
      for (auto& letter : text) letter = "ab\xff"[random.below(3)];
      return text;
    };
    channel_pair nodes;
    auto& channel = nodes.subscriber.channel;
    std::vector<subscribed> model;
    nodes.link_up();
    for (int step = 0; step < 60; ++step) {
      const bool rejecting = random.below(5) == 0, relinking = random.below(10) == 0;
      if (relinking) nodes.link_down();
      if (relinking && !model.empty()) REQUIRE_FALSE(nodes.crosses(model.front().text + "a"));
      nodes.subscriber.net.reachable = node_id{rejecting ? 0u : 1u};
      if (!model.empty() && random.below(5) < 2) {
        model.erase(model.begin() + static_cast<std::ptrdiff_t>(random.below(model.size())));
      } else if (random.below(3) == 0) {
        const auto prefix = draw_text(0);
        model.push_back({prefix, true, channel.subscribe_prefix(prefix, ignore_message).value()});
      } else {
        const auto topic = draw_text(1);
        model.push_back({topic, false, channel.subscribe(topic, ignore_message).value()});
      }
      if (relinking) nodes.link_up();
      nodes.subscriber.net.reachable = node_id{1};
      if (rejecting) channel.repair_interest();

      const auto topic = draw_text(1);
      const auto matches = static_cast<std::uint64_t>(std::ranges::count_if(model, [&](const auto& entry) {
        return entry.prefix ? topic.starts_with(entry.text) : topic == entry.text;
      }));
      const auto delivered_before = channel.counts().delivered;
      REQUIRE(nodes.crosses(topic) == (matches > 0));
      REQUIRE(channel.counts().delivered - delivered_before == matches);
    }
  }
}

TEST_CASE("ephemeral channel: threads publish and subscribe concurrently") {
  ephemeral_channel channel;
  std::atomic<int> received{0};
  const auto steady = channel.subscribe("room", [&](std::string_view, bytes_view) { ++received; }).value();
  std::vector<std::jthread> threads;
  threads.reserve(4);
  for (int i = 0; i < 4; ++i)
    threads.emplace_back([&] {
      for (int round = 0; round < 1000; ++round) {
        const auto brief = channel.subscribe_prefix("ro", ignore_message);
        static_cast<void>(channel.publish("room", "x"));
      }
    });
  threads.clear();
  CHECK(received == 4000);
  CHECK(channel.counts().subscriptions == 1);
}

}  // namespace bv::runtime
