// covers: protocols/mqtt/domain/rules/*.cpp
#include <doctest/doctest.h>

#include "protocols/mqtt/domain/broker/batch_writer.hpp"
#include "protocols/mqtt/domain/broker/queue_policy.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"
#include "protocols/mqtt/domain/server/buffer_budget.hpp"

namespace bv::mqtt {
namespace {

using namespace std::chrono_literals;
using texts = std::vector<std::string>;

/// A store with one lease, and what it has published.
struct store_fixture : store_observer {
  session_store store;
  timestamp now{1'000'000'000};
  std::uint64_t lease = 1, batches = 0;
  std::uint32_t state_bytes_max = state_bytes_limit;
  texts published;
  operation_result last;

  void on_result(std::size_t, const operation_result& result) override { last = result; }
  void on_message(const broker::message& message, const message_origin&) override {
    published.push_back(message.payload);
  }

  broker::applied apply(std::vector<broker::operation> operations) {
    broker::applied event{now, {lease, "n1", ++batches, state_bytes_max, std::move(operations), 2000}};
    store.apply(event, *this);
    return event;
  }
  reason act(const broker::session& session, broker::action action) {
    apply({{session.number, session.epoch, std::move(action)}});
    return last.code;
  }
  const broker::session* open(broker::open request) {
    apply({{0, 0, std::move(request)}});
    return last.opened;
  }
  /// Without renewing the lease.
  void wait(duration time) {
    broker::applied event{now = now + time};
    store.apply(event, *this);
  }
};

broker::open persistent(std::string client_id, std::optional<broker::will> will = {}) {
  return {.client_id = std::move(client_id),
          .principal = "ada",
          .expiry_seconds = 60,
          .receive_max = 10,
          .will = std::move(will)};
}

TEST_CASE("session store: a takeover publishes the will and rejects the earlier connection's operations") {
  store_fixture f;
  const auto earlier = *f.open(persistent("a", broker::will{{"t", "gone"}}));
  f.open(persistent("a"));
  CHECK(f.last.resumed);
  CHECK(f.published == texts{"gone"});
  CHECK(f.act(earlier, broker::send{{"t", "late"}}) == reason::session_taken_over);
  CHECK(f.published.size() == 1);
}

TEST_CASE("session store: a delayed will is cancelled by a return, and published at the latest when the session ends") {
  store_fixture f;
  f.act(*f.open(persistent("a", broker::will{{"t", "first"}, 5})), broker::close{true, 60});
  f.wait(4s);
  f.act(*f.open(persistent("a", broker::will{{"t", "second"}, 600})), broker::close{true, 60});
  f.wait(59s);
  CHECK(f.published.empty());
  CHECK(f.store.next_due() == f.now + 1s);
  f.wait(1s);
  CHECK(f.published == texts{"second"});
  CHECK(f.store.sessions().empty());
  CHECK(f.store.used_bytes() == 0);
}

TEST_CASE("session store: the clients of a node are disconnected when its lease expires or it restarts") {
  store_fixture f;
  f.open(persistent("a", broker::will{{"t", "gone"}}));
  f.wait(lease_time - 1s);
  CHECK(f.published.empty());
  SUBCASE("expiry") { f.wait(1s); }
  SUBCASE("restart") {
    f.lease = 3, f.batches = 0;
    f.apply({});
  }
  CHECK(f.published == texts{"gone"});
  CHECK(f.store.find_session("a")->lease == 0);
}

TEST_CASE("session store: another principal never resumes a session, and replaces it only with permission") {
  store_fixture f;
  f.open(persistent("a"));
  auto request = persistent("a");
  request.principal = "bob";
  CHECK_FALSE(f.open(request));
  CHECK(f.last.code == reason::not_authorized);
  request.may_replace = true;
  CHECK(f.open(request));
  CHECK_FALSE(f.last.resumed);
}

TEST_CASE("session store: two devices with one client ID stop evicting each other") {
  store_fixture f;
  auto request = persistent("a");
  int accepted = 0;
  for (; accepted < 20; ++accepted) {
    request.address = accepted % 2 == 0 ? "10.0.0.1" : "10.0.0.2";
    if (!f.open(request)) break;
  }
  CHECK(accepted == 6);
  CHECK(f.last.code == reason::connection_rate_exceeded);
  f.now = f.now + 30s;
  CHECK(f.open(request));
}

TEST_CASE("session store: when it is full, retained messages can still be replaced and removed") {
  store_fixture f;
  f.state_bytes_max = 2000;
  const auto& session = *f.open(persistent("a"));
  const auto retain = [&](const char* topic, std::size_t size) {
    return f.act(session, broker::send{{topic, bytes(size, 'x'), {}, 1, true}});
  };
  CHECK(retain("a", 1400) == reason::success);
  CHECK(retain("b", 100) == reason::quota_exceeded);
  CHECK_FALSE(f.open(persistent("b")));
  f.state_bytes_max = 2100;
  CHECK(f.open({.client_id = "cleaner"}));
  CHECK(retain("a", 1400) == reason::success);
  CHECK(retain("a", 0) == reason::success);
  CHECK(retain("b", 100) == reason::success);
}

TEST_CASE("session store: a principal with a quota cannot take the room of others") {
  store_fixture f;
  const auto open_as = [&](const char* principal, const char* client_id) {
    auto request = persistent(client_id);
    request.principal = request.quota = principal;
    return f.open(request);
  };
  const auto retain = [&](const broker::session& session, const char* topic, std::size_t size) {
    return f.act(session, broker::send{{topic, bytes(size, 'x'), {}, 1, true}});
  };
  const auto& ada = *open_as("ada", "a");
  CHECK(retain(ada, "a/1", 1500) == reason::success);
  CHECK(retain(ada, "a/2", 1) == reason::quota_exceeded);
  CHECK(f.act(ada, broker::add_subscription{{"a/#"}}) == reason::quota_exceeded);
  CHECK_FALSE(open_as("ada", "b"));
  CHECK(retain(*open_as("bob", "b"), "b/1", 1500) == reason::success);
  CHECK(retain(ada, "a/1", 0) == reason::success);
  CHECK(open_as("ada", "c"));
}

TEST_CASE("session store: a discarded session is reported as absent until its client has subscribed again") {
  store_fixture f;
  f.act(*f.open(persistent("a")), broker::discard{});
  f.open(persistent("a"));
  CHECK_FALSE(f.last.resumed);
  const auto& session = *f.open(persistent("a"));
  CHECK_FALSE(f.last.resumed);
  f.act(session, broker::add_subscription{{"t", 1}});
  f.open(persistent("a"));
  CHECK(f.last.resumed);
}

TEST_CASE("session store: a gap in the journal ends only the sessions that may have lost a message") {
  store_fixture f;
  for (const std::uint8_t qos : {std::uint8_t{0}, std::uint8_t{1}})
    f.act(*f.open(persistent("qos" + std::to_string(qos))), broker::add_subscription{{"t", qos}});
  f.apply({{0, 0, broker::send{{"t", "lost", {}, 1}}}});
  f.act(*f.open(persistent("later")), broker::add_subscription{{"t", 1}});
  CHECK(queues_with_gap(f.store, 0).empty());
  const auto ended = queues_with_gap(f.store, 1);
  REQUIRE(ended.size() == 1);
  CHECK(ended[0].name == "qos1");
}

broker::open with_quota(std::string client_id, std::optional<broker::will> will = {}) {
  auto request = persistent(std::move(client_id), std::move(will));
  request.quota = request.principal;
  return request;
}

TEST_CASE("session store: a repeated subscription needs room for what it adds") {
  store_fixture f;
  const auto& session = *f.open(with_quota("a"));
  const auto subscribe = [&](std::size_t size) {
    return f.act(session, broker::add_subscription{{.filter = "t", .served = true, .position = bytes(size, 'p')}});
  };
  CHECK(subscribe(1000) == reason::success);
  CHECK(subscribe(1500) == reason::success);
  CHECK(subscribe(2000) == reason::quota_exceeded);
  CHECK(session.subscriptions.find("t")->position.size() == 1500);
}

TEST_CASE("session store: takeovers cannot pile up served wills beyond the quota") {
  store_fixture f;
  const auto request = with_quota("a", broker::will{{"t", bytes(600, 'w')}, 0, true});
  CHECK(f.open(request));
  CHECK(f.open(request));
  CHECK_FALSE(f.open(request));
  REQUIRE(f.store.served_wills().size() == 1);
  f.apply({{0, 0, broker::confirm_will{f.store.served_wills().begin()->first}}});
  CHECK(f.open(request));
}

TEST_CASE("session store: a principal with many unacknowledged deliveries is throttled, and others are not") {
  store_fixture f;
  const auto &slow = *f.open(with_quota("a")), &sibling = *f.open(with_quota("b")), &other = *f.open(persistent("c"));
  const broker::delivery delivery{.sequence = 1, .qos = 1};
  f.act(slow, broker::assign{std::vector(quota_bytes_limit / size_bytes(delivery), delivery), 1});
  CHECK(f.store.is_throttled(sibling, state_bytes_limit));
  CHECK(session_store(f.store.to_state()).is_throttled(sibling, state_bytes_limit));
  CHECK_FALSE(f.store.is_throttled(other, state_bytes_limit));
  f.act(slow, broker::acknowledge{{1}});
  CHECK_FALSE(f.store.is_throttled(sibling, state_bytes_limit));
}

TEST_CASE("session store: deliveries are throttled before they take the reserve for new connections") {
  store_fixture f;
  f.state_bytes_max = 8000;
  const auto& slow = *f.open(persistent("a"));
  while (!f.store.is_throttled(slow, f.state_bytes_max)) f.act(slow, broker::assign{{{.sequence = 1, .qos = 1}}, 1});
  int accepted = 0;
  while (accepted < 100 && f.open({.client_id = std::to_string(accepted)})) ++accepted;
  CHECK(accepted == 3);
  CHECK(f.store.used_bytes() <= 11'000);
}

TEST_CASE("session store: the checkpoint advances within one event, and never moves back") {
  store_fixture f;
  for (const broker::checkpoint next : {broker::checkpoint{1, 7}, {2, 7}, {1, 7}, {0, 6}}) f.apply({{0, 0, next}});
  CHECK(f.store.checkpoint() == broker::checkpoint{2, 7});
}

TEST_CASE("queue policy: a node without a lease advances the checkpoint of stored sessions if no other node does") {
  store_fixture f;
  f.act(*f.open(persistent("a")), broker::close{false, 60});
  f.apply({{0, 0, broker::send{{"unrelated", "m", {}, 1}}}});
  CHECK(should_advance(f.store, {1, 9}, true));
  CHECK_FALSE(should_advance(f.store, {1, 9}, false));
  f.wait(lease_time);
  CHECK(should_advance(f.store, {1, 9}, false));
  CHECK_FALSE(should_advance(f.store, {0, 9}, false));
  f.wait(60s);
  CHECK_FALSE(should_advance(f.store, {1, 9}, false));
}

broker::operation random_operation(const session_store& store, runtime::random_source& random) {
  const auto small = [&](unsigned bound) { return static_cast<std::uint8_t>(random.below(bound)); };
  const auto name = std::string(1U + small(20) / 19U * 300U, static_cast<char>('a' + small(4)));
  const auto filter = small(3) == 0 ? "$share/g/#" : name;
  const broker::message message{name, bytes(std::size_t{small(3)} * 50, 'p'), {}, small(3), small(2) == 0, small(4)};
  const broker::delivery delivery{
      store.sequence() - std::min<std::uint64_t>(store.sequence(), small(3)), 0, small(3), false, false, {7, 8}};
  auto shared = delivery;
  shared.group = "$share/g/#";
  const broker::action actions[] = {
      broker::open{name.substr(0, 256), "ada", "::1", small(3) == 0, false, small(5), 10,
                   broker::will{message, small(4), small(4) == 0}, small(2) == 0 ? "ada" : ""},
      broker::close{small(2) == 0, small(5)},
      broker::send{message, small(4)},
      broker::send{message},
      broker::release{small(4)},
      broker::add_subscription{{filter, small(3)}, small(3)},
      broker::remove_subscription{filter},
      broker::advance{filter, store.sequence(), name},
      broker::assign{{delivery}, delivery.sequence},
      broker::assign_shared{shared},
      broker::acknowledge{{small(6), small(6)}},
      broker::receive{small(6)},
      broker::confirm_will{store.served_wills().empty() ? 0 : store.served_wills().begin()->first},
      small(4) == 0 ? broker::action(broker::discard{}) : broker::trim_group{filter, delivery.sequence}};
  const auto* const session = store.find_session(name);
  return {session ? session->number : 0, session ? session->epoch : 0, actions[small(std::size(actions))]};
}

TEST_CASE(
    "session store: a snapshot continues like the original, sizes are upper bounds, and events hold all messages") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    runtime::random_source random(seed);
    store_fixture f;
    for (int round = 0; round < 150; ++round) {
      CAPTURE(seed);
      CAPTURE(round);
      session_store restored(f.store.to_state());
      REQUIRE(restored.used_bytes() == f.store.used_bytes());
      REQUIRE(restored.next_due() == f.store.next_due());
      REQUIRE(broker::encode(f.store.to_state()).size() <= 300 + f.store.used_bytes());
      std::vector<broker::operation> operations;
      std::size_t estimate = 0;
      while (random.below(5) > 0) estimate += size_bytes(operations.emplace_back(random_operation(f.store, random)));
      f.now = f.now + std::chrono::milliseconds{random.below(700)};
      f.published.clear();
      auto event = f.apply(operations);
      REQUIRE(broker::encode(event.batch).size() <= 128 + estimate);
      texts in_event;
      for_each_message(
          event, [&](const broker::message& message, const message_origin&) { in_event.push_back(message.payload); });
      REQUIRE(in_event == f.published);
      router queues({});
      queues.add_partition(main_partition, restored);
      restored.apply(event, queues);
      REQUIRE(restored.to_state() == f.store.to_state());
    }
  }
}

TEST_CASE("buffer budget: one client makes memory short for itself, and many make it short for all") {
  buffer_budget budget;
  std::size_t of_greedy = 0;
  budget.account("greedy", of_greedy, buffer_budget::bytes_max);
  CHECK_FALSE(budget.is_short_for("greedy"));
  budget.account("greedy", of_greedy, 10 * buffer_budget::bytes_max);
  CHECK(budget.is_short_for("greedy"));
  CHECK_FALSE(budget.is_short_for("other"));
  std::vector<std::size_t> held(4);
  for (std::size_t i = 0; i < held.size(); ++i) budget.account(std::to_string(i), held[i], buffer_budget::share_bytes);
  CHECK(budget.is_short_for("other"));
  budget.release("greedy", of_greedy);
  CHECK_FALSE(budget.is_short_for("other"));
}

}  // namespace
}  // namespace bv::mqtt
