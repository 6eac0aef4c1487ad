#include "sagas/engine/delivery.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <sstream>

#include "runtime/random.hpp"

using namespace bv;
using namespace bv::sagas;

namespace {

constexpr std::uint16_t shards = 3;
const char* const receivers[] = {"a", "b", "c"};

/// Events with their offset as payload; whom they are for is the sender's id.
runtime::logged_event event_of(std::uint16_t shard, std::uint64_t offset, const char* receiver) {
  return {.shard = storage::shard_id{shard},
          .offset = storage::event_offset{offset},
          .entity = entity_key::trusted("default", "sender", receiver),
          .version = 1,
          .ordinal = 0,
          .payload = std::to_string(offset),
          .at = {},
          .principal = {},
          .trace = {},
          .correlation = {}};
}

delivery by_name() {
  return {.name = "test",
          .of = {{"sender"}},
          .receiver = [](const runtime::logged_event& event) -> result<std::optional<entity_key>> {
            if (event.entity.id() == "nobody") return std::nullopt;
            return entity_key::trusted("default", "receiver", event.entity.id());
          },
          .command = [](std::span<const runtime::logged_event> events) -> result<bytes> {
            bytes all = std::to_string(events.front().shard.value);
            for (const auto& one : events) all += " " + one.payload;
            return all;
          }};
}

/// What happens to a command on its way: it may fail before or after it took effect, take its time, and come twice.
struct rough_way final : runtime::gateway {
  explicit rough_way(std::uint64_t seed) : lots(seed) {}

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    under_way.push_back({std::move(request), std::move(answer)});
  }
  void view(runtime::view_request, runtime::view_handler) override { FAIL("nobody looks"); }

  /// One of those under way arrives.
  void go_on() {
    if (under_way.empty()) return;
    const auto at = under_way.begin() + static_cast<std::ptrdiff_t>(lots.below(under_way.size()));
    auto [request, answer] = std::move(*at);
    under_way.erase(at);
    const auto fate = lots.below(10);
    if (fate == 0) return answer(failure(error_kind::overloaded, "overloaded", "too much"));
    if (fate == 1) late.push_back(request);
    if (fate <= 2)
      return answer(failure(error_kind::timeout, "timeout", "it may have happened"));  // 1: it will yet; 2: it did not
    take(request);
    if (fate == 3) return answer(failure(error_kind::timeout, "timeout", "it has happened"));
    answer(runtime::receipt{});
  }
  void a_late_one_arrives() {
    if (late.empty()) return;
    take(late.front());
    late.pop_front();
  }
  /// As a receiver does it: nothing up to the last offset of that shard.
  void take(const runtime::command_request& request) {
    std::istringstream said(request.command);
    std::uint64_t shard = 0, offset = 0;
    said >> shard;
    while (said >> offset) {
      auto& until = delivered_until[{request.entity.text(), shard}];
      if (offset <= until) continue;
      until = offset;
      taken[std::string(request.entity.id())].emplace_back(shard, offset);
    }
  }

  struct asked {
    runtime::command_request request;
    runtime::receipt_handler answer;
  };
  runtime::random_source lots;
  std::vector<asked> under_way;
  std::deque<runtime::command_request> late;
  std::map<std::pair<std::string, std::uint64_t>, std::uint64_t> delivered_until;
  std::map<std::string, std::vector<std::pair<std::uint64_t, std::uint64_t>>> taken;
};

/// Two nodes hand events over as subscription_runner does: whoever leads a shard, in
/// order, some at a time, a failed one again after a while. Cursors survive them.
struct followers {
  struct pending {
    bool started = false, done = false;
  };
  struct followed {
    std::size_t cursor = 0, leader = 0;
    int lead = 0;  ///< how manieth
    std::map<std::size_t, pending> state;
  };
  static constexpr std::size_t window = 8;

  void hand_over(std::uint16_t shard, const std::vector<runtime::logged_event>& log, runtime::gateway& to) {
    auto& of = all[shard];
    for (auto i = of.cursor; i < std::min(log.size(), of.cursor + window); ++i) {
      if (std::exchange(of.state[i].started, true)) continue;
      nodes[of.leader]->handle(log[i], to, [&of, i, mine = of.lead](const result<void>& outcome) {
        if (mine != of.lead) return;
        auto& told = of.state[i];
        told.done = outcome.has_value();
        told.started = told.done;
      });
    }
    while (of.state[of.cursor].done) ++of.cursor;
  }
  /// Somebody leads a shard, perhaps again. What he was told of its cursor may be old.
  void elect(std::uint16_t shard, runtime::random_source& lots) {
    auto& of = all[shard];
    ++of.lead;
    of.leader = lots.below(nodes.size());
    of.state.clear();
    of.cursor -= std::min<std::size_t>(of.cursor, lots.below(5));
    nodes[of.leader]->begin(storage::shard_id{shard});
  }
  /// A process dies; what was under way still answers it.
  void crash(runtime::random_source& lots) {
    const auto dead = lots.below(nodes.size());
    past.push_back(std::exchange(nodes[dead], make_delivery(by_name(), {})));
    for (std::uint16_t shard = 0; shard < shards; ++shard)
      if (all[shard].leader == dead) elect(shard, lots);
  }

  std::vector<std::shared_ptr<runtime::event_handler>> nodes{make_delivery(by_name(), {}),
                                                             make_delivery(by_name(), {})},
      past;
  followed all[shards];
};

}  // namespace

TEST_CASE(
    "delivery: whatever fails, comes twice, late, or from whoever led before, each event takes effect once and in "
    "order") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    rough_way way(seed);
    followers nodes;
    std::vector<std::vector<runtime::logged_event>> logs(shards);
    std::map<std::string, std::vector<std::pair<std::uint64_t, std::uint64_t>>> wanted;
    for (std::uint16_t shard = 0; shard < shards; ++shard)
      for (std::uint64_t offset = 1; offset <= 60; ++offset) {
        const auto* const to = receivers[way.lots.below(3)];
        logs[shard].push_back(event_of(shard, offset, to));
        wanted[to].emplace_back(shard, offset);
      }
    const auto all_done = [&] {
      return std::ranges::all_of(nodes.all, [](const auto& one) { return one.cursor == 60; });
    };
    for (int step = 0; step < 100'000 && !all_done(); ++step) {
      const auto shard = static_cast<std::uint16_t>(way.lots.below(shards));
      nodes.hand_over(shard, logs[shard], way);
      way.go_on();
      if (way.lots.below(20) == 0) way.a_late_one_arrives();
      if (step > 150) continue;  // whoever leads then has to come to the end alone
      if (way.lots.below(10) == 0) nodes.elect(shard, way.lots);
      if (way.lots.below(100) == 0) nodes.crash(way.lots);
    }
    REQUIRE(all_done());
    while (!way.late.empty()) way.a_late_one_arrives();
    for (const auto* const to : receivers) {
      auto seen = way.taken[to];
      // Each shard's in order, and in all just those that were sent.
      std::ranges::stable_sort(seen, {}, &std::pair<std::uint64_t, std::uint64_t>::first);
      CHECK_MESSAGE(seen == wanted[to], "seed " << seed << " receiver " << std::string(to));
    }
  }
}

TEST_CASE("delivery: what is for nobody is done with, and many events go in one command") {
  rough_way way(1);
  const auto by = make_delivery(by_name(), {});
  int done = 0;
  const auto count = [&](const result<void>& outcome) { done += outcome ? 1 : 0; };
  by->handle(event_of(0, 1, "nobody"), way, count);
  CHECK(done == 1);
  for (std::uint64_t offset = 2; offset <= 9; ++offset) by->handle(event_of(0, offset, "a"), way, count);
  REQUIRE(way.under_way.size() == 1);  // the others wait for the first
  way.under_way.front().answer(runtime::receipt{});
  REQUIRE(way.under_way.size() == 2);
  CHECK(way.under_way.back().request.command == "0 3 4 5 6 7 8 9");
}

TEST_CASE("delivery: a pause collects events for the next command, and ends with the shard's leadership") {
  rough_way way(1);
  auto paused = by_name();
  paused.pause = std::chrono::milliseconds{50};
  const auto handler = make_delivery(paused, {});
  std::deque<std::function<void()>> timers;
  handler->attach({.find_view = {}, .schedule = [&](duration delay, std::function<void()> action) {
                     CHECK(delay == paused.pause);
                     timers.push_back(std::move(action));
                   }});
  CHECK(handler->rules().under_way_max == delivered_at_once_max);
  std::uint64_t offset = 0, done = 0;
  const auto send = [&](std::size_t count) {
    for (std::size_t i = 0; i < count; ++i)
      handler->handle(event_of(0, ++offset, "a"), way, [&](const result<void>& outcome) { done += outcome ? 1U : 0U; });
  };
  const auto accept_last = [&] {
    const auto respond = way.under_way.back().answer;
    respond(runtime::receipt{});
  };

  send(1);
  REQUIRE(way.under_way.size() == 1);
  accept_last();
  CHECK(done == 1);
  send(3);
  REQUIRE(way.under_way.size() == 1);
  REQUIRE(timers.size() == 1);
  timers.back()();
  REQUIRE(way.under_way.size() == 2);
  CHECK(way.under_way.back().request.command == "0 2 3 4");

  accept_last();
  send(delivered_at_once_max + 1);
  timers.back()();
  accept_last();
  REQUIRE(way.under_way.size() == 4);  // no pause follows a full command

  accept_last();
  handler->begin(storage::shard_id{0});
  send(1);
  CHECK(way.under_way.size() == 5);
  timers.back()();
  CHECK(way.under_way.size() == 5);
}
