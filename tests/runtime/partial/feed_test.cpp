// A feed from its source to its readers, without a cluster. The scenarios `partial_storm` and `partial_growth` run the
// rest in nodes.
// covers: runtime/partial/event_coding.cpp runtime/partial/remote_views.cpp runtime/node/feeds/*.cpp
// covers: runtime/replicas/feeds/*.cpp sim/run/partial/remote_read_audit.cpp
#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <map>

#include "runtime/partial/feed_source.hpp"
#include "runtime/partial/feed_subscriber.hpp"
#include "runtime/partial/feed_tail.hpp"
#include "tests/runtime/partial/listed_log.hpp"

namespace bv::runtime::partial_test {
namespace {

using namespace std::chrono_literals;
using storage::event_offset;

const std::vector<event_interest> carts{{"cart"}}, orders{{"order"}};

/// Node 1 holds the shard, and another node follows it.
struct feed_pair {
  listed_log log;
  shard_holdings holdings{1};
  sim::event_heap time{timestamp{}};
  bool drops_frames = false, has_backlog = false;
  std::size_t frames_sent = 0, event_bytes = 0;
  event_offset end;
  timestamp end_stamp;
  bool differs = false;
  feed_tail tail{{}, 1 << 20, 0};
  feed_source source{{.log = log,
                      .holdings = holdings,
                      .is_usable = [] { return true; },
                      .send = [this](node_id, frames::frame& frame) { return send(frame); },
                      .schedule = [this](duration delay, auto action) { time.after(delay, std::move(action)); },
                      .interval = [] { return duration{50ms}; }}};
  feed_subscriber subscriber{{.send = [this](node_id, auto request) { source.on_subscribe(node_id{2}, {}, request); },
                              .replicas = [] { return std::vector{node_id{1}}; },
                              .is_reachable = [](node_id) { return true; },
                              .filter = [this] { return tail.filter(); },
                              .end = [this] { return end; },
                              .end_stamp = [this] { return end_stamp; },
                              .apply = [this](frames::feed_part part) { apply(std::move(part)); }}};
  std::uint64_t now_ms = 0;

  feed_pair() {
    holdings.set_serves_reads({}, true);
    holdings.set_leader({}, node_id{1});
    run(1ms);
  }

  bool send(const frames::frame& frame) {
    if (has_backlog) return false;
    ++frames_sent;
    if (drops_frames) return true;
    for (const auto& part : std::get<frames::feed>(frame.content).parts) {
      event_bytes += part.events.size();
      time.after({}, [this, part] { subscriber.on_part(node_id{1}, part, now_ms); });
    }
    return true;
  }
  void apply(frames::feed_part part) {
    differs = differs || part.differs;
    if (part.differs || part.through <= end.value) return;
    end_stamp = timestamp{part.through_stamp_ns};
    end = event_offset{part.through};
    tail.add(std::move(part));
  }
  void commit(std::string_view type) {
    log.add(type);
    event_kinds kinds;
    kinds.add(event_kinds::tag_of(type), 0);
    holdings.advance({}, storage::log_index{log.events.size()}, kinds);
  }
  void run(duration lasts) {
    subscriber.tick(now_ms, false);
    run_for(time, lasts);
    now_ms += static_cast<std::uint64_t>(lasts / 1ms);
    tail.expire(now_ms);
  }
  std::optional<borrowed_page> read_last(std::span<const event_interest> wanted, bool is_prompt = false) {
    return tail.read(event_offset{end.value - 1}, end, 1000, wanted, is_prompt);
  }
  /// Misses events until they are in the filter.
  void lease_carts(bool is_prompt = false) {
    for (int i = 0; i < 2; ++i) {
      commit("cart");
      run(200ms);
      REQUIRE_FALSE(read_last(carts, is_prompt));
    }
    run(200ms);
  }
};

}  // namespace

TEST_CASE("feed: it carries the position but no events, until a reader has missed events twice") {
  feed_pair feed;
  feed.lease_carts();
  CHECK(feed.end.value == 2);
  CHECK(feed.event_bytes == 0);

  feed.commit("cart");
  feed.run(200ms);
  const auto page = feed.read_last(carts);
  REQUIRE((page && page->events.size() == 1));
  CHECK(page->events[0].entity == "default/cart/3");
  CHECK(page->events[0].type == "cart");
  CHECK(page->events[0].payload == "payload 3");
}

TEST_CASE("feed: an event outside the filter is not absent for its readers, and other readers pass it") {
  feed_pair feed;
  feed.lease_carts();
  feed.commit("order");
  feed.run(200ms);
  CHECK_FALSE(feed.read_last(orders));
  CHECK_FALSE(feed.read_last({}));
  const auto page = feed.read_last(carts);
  REQUIRE(page);
  CHECK(page->events.empty());
  CHECK(page->through == feed.end);
}

TEST_CASE("feed: the events of a reader that has stopped leave the filter") {
  feed_pair feed;
  feed.lease_carts();
  for (int i = 0; i < 7; ++i) feed.run(1s);
  feed.commit("cart");
  feed.run(200ms);
  CHECK(feed.event_bytes == 0);
}

TEST_CASE("feed: with many shards, a read model stays in the filter for longer than a reader of everything") {
  feed_tail tail{{}, 1 << 20, 0, 64};
  frames::feed_part part;
  part.through = 1;
  part.kinds = event_kinds::all().to_bytes();
  tail.add(part);
  for (int miss = 0; miss < 2; ++miss) {
    REQUIRE_FALSE(tail.read({}, event_offset{1}, 1000, carts, false));
    REQUIRE_FALSE(tail.read({}, event_offset{1}, 1000, {}, false));
  }
  CHECK(tail.filter()->includes(orders));
  tail.expire(44'000);
  CHECK_FALSE(tail.filter()->includes(orders));
  CHECK(tail.filter()->includes(carts));
  tail.expire(46'000);
  CHECK_FALSE(tail.filter()->includes(carts));
}

TEST_CASE("feed: a busy shard costs one frame per interval, unless the events are prompt") {
  for (const bool is_prompt : {false, true}) {
    feed_pair feed;
    feed.lease_carts(is_prompt);
    feed.frames_sent = 0;
    for (int i = 0; i < 100; ++i) {
      feed.commit("cart");
      feed.run(5ms);
    }
    CHECK(feed.frames_sent >= (is_prompt ? 100 : 10));
    CHECK(feed.frames_sent <= (is_prompt ? 101 : 11));
  }
}

TEST_CASE("feed: it continues after a backlog, after a lost part, and after the loss of the last part") {
  feed_pair feed;
  for (auto* const fault : {&feed.has_backlog, &feed.drops_frames}) {
    *fault = true;
    feed.commit("cart");
    feed.run(200ms);
    *fault = false;
    if (fault == &feed.drops_frames) feed.commit("cart");
    feed.run(200ms);
    CHECK(feed.end.value == feed.log.events.size());
  }
  feed.drops_frames = true;
  feed.commit("cart");
  feed.run(3s);
  feed.drops_frames = false;
  feed.run(200ms);
  CHECK(feed.end.value == feed.log.events.size());
}

TEST_CASE("feed: a subscriber that is far behind gets only the position") {
  feed_pair feed;
  feed.lease_carts();
  for (int i = 0; i < 20'000; ++i) feed.commit("cart");
  feed.run(200ms);
  CHECK(feed.end.value == 20'002);
  CHECK(feed.event_bytes == 0);
  CHECK_FALSE(feed.read_last(carts));
}

TEST_CASE("feed: the source does not scan a long run of large events, although none passes the filter") {
  feed_pair feed;
  feed.lease_carts();
  for (int i = 0; i < 10; ++i) {
    feed.commit("picture");
    feed.log.events.back().payload.resize(std::size_t{1} << 20);
  }
  feed.run(200ms);
  CHECK(feed.end.value == 12);
  CHECK_FALSE(feed.read_last(carts));
}

TEST_CASE("feed: a subscriber leaves a source that no longer holds the shard") {
  feed_pair feed;
  CHECK(feed.subscriber.leader() == node_id{1});
  feed.holdings.set_serves_reads({}, false);
  run_for(feed.time, 200ms);
  CHECK(feed.subscriber.source() == node_id{});
  CHECK(feed.subscriber.leader() == node_id{});
  CHECK_FALSE(feed.holdings[{}].has_subscribers);
}

TEST_CASE("feed: a subscriber learns that the leader has another event at its position") {
  feed_pair feed;
  feed.commit("cart");
  for (int i = 0; i < 3; ++i) feed.run(2s);
  CHECK_FALSE(feed.differs);
  feed.log.events.back().stamp.ns += 1;
  for (int i = 0; i < 3; ++i) feed.run(2s);
  CHECK(feed.differs);
}

TEST_CASE("feed filter: it passes what was added, and includes only interests whose events it passes") {
  const auto any_interests = [] {
    std::vector<event_interest> interests(*rc::gen::inRange<std::size_t>(1, 4));
    for (auto& interest : interests) {
      interest.type = *rc::gen::element<std::string>("a", "b", "c");
      interest.ordinals.resize(*rc::gen::inRange<std::size_t>(0, 3));
      for (auto& ordinal : interest.ordinals) ordinal = *rc::gen::inRange<std::uint16_t>(0, 3);
    }
    return interests;
  };
  CHECK(rc::check([&] {
    const auto first = any_interests(), second = any_interests(), other = any_interests();
    feed_filter made;
    made.add(first);
    made.add(second);
    const auto filter = feed_filter::decode(1, made.encode()).value();
    bool passes_other = true;
    for (const std::string_view type : {"a", "b", "c"})
      for (std::uint16_t ordinal = 0; ordinal < 4; ++ordinal) {
        borrowed_event event;
        event.type = type;
        event.ordinal = ordinal;
        RC_ASSERT(filter.passes(event) == (wanted(first, type, ordinal) || wanted(second, type, ordinal)));
        passes_other = passes_other && (filter.passes(event) || !wanted(other, type, ordinal));
      }
    RC_ASSERT(filter.includes(other) == passes_other);
  }));
}

TEST_CASE("feed: truncated events are an error") {
  listed_log log;
  log.add("cart");
  bytes data;
  put_event(data, borrowed_from(log.events[0]));
  CHECK(take_events(data, {}));
  for (std::size_t size = 1; size < data.size(); ++size) CHECK_FALSE(take_events(data.substr(0, size), {}));
}

}  // namespace bv::runtime::partial_test
